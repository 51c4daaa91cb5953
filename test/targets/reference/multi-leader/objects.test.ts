import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { kindsByChange } from '../../../../targets/reference/multi-leader/objects/kinds.js';
import {
  isRefusal,
  type ObjectKind,
} from '../../../../targets/reference/multi-leader/objects/object-kind.js';
import { Objects } from '../../../../targets/reference/multi-leader/objects/objects.js';
import { options as schema } from '../../../../targets/reference/multi-leader/options-schema.js';
import type { MultiLeaderOptions } from '../../../../targets/reference/multi-leader/options.js';
import type { Write } from '../../../../targets/reference/multi-leader/write.js';
import {
  includes,
  includesAll,
  joined,
  NOTHING_SEEN,
  type VersionVector,
  withWrite,
} from '../../../../targets/reference/parts/version-vector.js';

const nodes = ['n1', 'n2', 'n3'];

/** A leader without network and disk: a client changes something, or it hears what another one has. */
class Leader {
  readonly node: string;
  readonly #kinds: ReadonlyMap<string, ObjectKind>;
  readonly objects: Objects;
  readonly log: Write[] = [];
  seen: VersionVector = NOTHING_SEEN;

  constructor(node: string, options: MultiLeaderOptions) {
    this.node = node;
    this.#kinds = kindsByChange({ node, nodes, options, bugs: new Set() });
    this.objects = new Objects(this.#kinds, () => {});
  }

  change(f: string, value: unknown, stamp: number): void {
    const prepared = this.#kinds.get(f)?.prepare?.(this.objects.held('x'), f, value) ?? { value };
    if (isRefusal(prepared)) return;
    const number = (this.seen[this.node] ?? 0) + 1;
    this.take({ origin: this.node, number, key: 'x', f, value: prepared.value, stamp, after: this.seen });
  }

  take(write: Write): void {
    this.objects.apply(write);
    this.seen = withWrite(this.seen, write);
    this.log.push(write);
  }

  /** Takes the writes of another leader that it lacks, those first that no other depends on. */
  hearWrites({ log }: Leader, latestFirst: boolean): void {
    for (let news = this.#missing(log); news.length > 0; news = this.#missing(log)) {
      const due = news.filter(({ after }) => includesAll(this.seen, after));
      this.take((latestFirst ? due.at(-1) : due[0]) as Write);
    }
  }

  hearState({ objects, seen }: Leader): void {
    this.objects.join(this.objects.newsIn(objects.state(), this.seen, seen), this.seen, seen);
    this.seen = joined(this.seen, seen);
  }

  #missing(log: readonly Write[]): readonly Write[] {
    return log.filter((write) => !includes(this.seen, write));
  }
}

const changes: Readonly<Record<string, readonly (readonly [string, unknown])[]>> = {
  registers: [
    ['write', 'a'],
    ['write', 'b'],
    ['write', 'c'],
  ],
  counters: [
    ['increment', null],
    ['increment', 5],
  ],
  sets: [
    ['add', 1],
    ['add', 2],
    ['remove', 1],
    ['remove', 2],
  ],
  lists: [
    ['append', 1],
    ['append', 2],
  ],
  tables: [
    ['insert', 'ann'],
    ['insert', 'bob'],
  ],
  rooms: [
    ['book', { from: 1, to: 3 }],
    ['book', { from: 2, to: 4 }],
  ],
  texts: [
    ['type', { text: 'ab ', at: 0 }],
    ['type', { text: 'cd ', at: 1 }],
    ['type', { text: 'ef ', at: 0.5 }],
    ['erase', { at: 0.5 }],
  ],
};

const sound: readonly (readonly [string, Partial<MultiLeaderOptions>])[] = [
  ['registers', {}],
  ['registers', { conflicts: 'keep-all' }],
  ['registers', { conflicts: 'highest-leader' }],
  ['registers', { conflicts: 'merge' }],
  ['registers', { conflicts: 'three-way' }],
  ['counters', {}],
  ['sets', {}],
  ['sets', { sets: 'remove-wins' }],
  ['sets', { sets: 'last-write-wins' }],
  ['sets', { sets: 'union' }],
  ['lists', {}],
  ['tables', {}],
  ['tables', { ids: 'sequential' }],
  ['rooms', {}],
  ['texts', {}],
  ['texts', { texts: 'logoot' }],
];

const step = fc.record({
  leader: fc.nat({ max: 2 }),
  /** Leader from which it hears; itself for a change. */
  from: fc.nat({ max: 2 }),
  change: fc.nat({ max: 99 }),
  latestFirst: fc.boolean(),
});

describe.each(sound)('%s with %j', (name, given) => {
  const options = schema.parse(given);
  const drafts = changes[name] as readonly (readonly [string, unknown])[];

  test('leaders agree once they have the same writes, and joined states give the same', () => {
    fc.assert(
      fc.property(fc.array(step, { maxLength: 25 }), (steps) => {
        const [byWrites, byStates] = [nodes, nodes].map((all) =>
          all.map((node) => new Leader(node, options)),
        );
        const both = [byWrites, byStates] as [Leader[], Leader[]];
        for (const [index, { leader, from, change, latestFirst }] of steps.entries()) {
          for (const leaders of both) {
            const [one, other] = [leaders[leader] as Leader, leaders[from] as Leader];
            const [f, value] = drafts[change % drafts.length] as readonly [string, unknown];
            if (one === other) one.change(f, value, index);
            else if (leaders === byStates) one.hearState(other);
            else one.hearWrites(other, latestFirst);
          }
        }
        for (const one of [...nodes.keys(), ...nodes.keys()]) {
          for (const other of nodes.keys()) {
            byWrites?.[one]?.hearWrites(byWrites[other] as Leader, false);
            byStates?.[one]?.hearState(byStates[other] as Leader);
          }
        }
        const held = both.flat().map(({ objects }) => JSON.stringify(objects.value('x')));
        expect(new Set(held).size, held.join(' ')).toBe(1);
      }),
    );
  });
});
