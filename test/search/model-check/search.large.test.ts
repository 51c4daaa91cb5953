import fc from 'fast-check';
import { beforeAll, describe, expect, test } from 'vitest';
import { defaultClient } from '../../../src/api/client.js';
import type { StartReplica } from '../../../src/api/host.js';
import type { Plan } from '../../../src/api/plan.js';
import type { Target } from '../../../src/api/target.js';
import { loadInstrumented } from '../../../src/search/model-check/instrument.js';
import { search } from '../../../src/search/model-check/search.js';
import { System, type SystemState } from '../../../src/search/model-check/system.js';
import type { Action, Program } from './random-replica.js';

let start: StartReplica;
const load = (module: string): Promise<StartReplica | undefined> =>
  loadInstrumented(
    { name: module, module: new URL(module, import.meta.url) } as unknown as Target,
    undefined,
  );
beforeAll(async () => {
  start = (await load('./random-replica.js')) as StartReplica;
});

const action: fc.Arbitrary<Action> = fc.oneof(
  fc.record({ do: fc.constantFrom('set', 'note', 'timer'), to: fc.nat(2) }),
  {
    weight: 3,
    arbitrary: fc.record({ do: fc.constant('send'), to: fc.constantFrom(1, 1, 0), type: fc.nat(2) }),
  },
  fc.record({ do: fc.constantFrom('sync', 'answer', 'answer') }),
) as fc.Arbitrary<Action>;
const exactly = <T>(item: fc.Arbitrary<T>, length: number): fc.Arbitrary<T[]> =>
  fc.array(item, { minLength: length, maxLength: length });
const programs: fc.Arbitrary<Program> = exactly(exactly(fc.array(action, { maxLength: 3 }), 3), 3);

const systemOf = (program: Program, crashes: number, isUnreduced: boolean, replica = start): System => {
  const nodes = ['n1', 'n2'];
  const plan = {
    ...{ seed: '0', nodes, bugs: [], options: { program }, workload: 'register', keys: ['x'] },
    ...{ operationTimeoutMs: 1000, quiescenceMs: 100 },
    clients: nodes.map((node) => ({ operations: [{ atMs: 0, node, f: 'read', key: 'x', value: null }] })),
  } as unknown as Plan;
  return new System({ plan, target: { connect: defaultClient }, start: replica, crashes, isUnreduced });
};

/** Maximum number of schedules to enumerate. */
const MOST = 2_000;

/** Enumerates all schedules without any reduction. Returns undefined if there are too many. */
function byItself(system: System): { schedules: number; histories: Set<number> } | undefined {
  const histories = new Set<number>();
  let schedules = 0;
  const follow = (state: SystemState): void => {
    if (schedules >= MOST) return;
    if (system.hasEnded(state)) {
      schedules++;
      histories.add(system.historyOf(state));
    } else {
      for (const step of system.steps(state))
        for (const next of system.after(state, step)) follow(next.state);
    }
  };
  follow(system.first);
  return schedules < MOST ? { schedules, histories } : undefined;
}

/** Serializes histories, with adjacent invocations and adjacent completions in a canonical order. */
const textsOf = ({ histories }: System, numbers: Iterable<number>): string[] =>
  [...numbers]
    .map((number) => {
      const groups: { begins: boolean; events: string[] }[] = [];
      for (const { process, type, value } of histories.events(number)) {
        const begins = type === 'invoke';
        if (groups.at(-1)?.begins !== begins) groups.push({ begins, events: [] });
        groups.at(-1)?.events.push(`${process} ${type} ${JSON.stringify(value)}`);
      }
      return groups.map(({ events }) => events.sort().join(' ')).join('; ');
    })
    .sort();

describe('search', () => {
  test.each([0, 1])(
    'finds the histories of all schedules of random replicas, with %d crashes',
    async (crashes) => {
      let compared = 0;
      await fc.assert(
        fc.asyncProperty(programs, async (program) => {
          const plain = systemOf(program, crashes, true);
          const expected = byItself(plain);
          if (!expected) return;
          compared++;
          const violates = (): boolean => false;
          const { schedules } = await search(systemOf(program, crashes, true), { violates });
          expect(schedules).toBe(expected.schedules);
          const system = systemOf(program, crashes, false);
          const found = await search(system, { violates });
          expect(textsOf(system, found.histories)).toEqual(textsOf(plain, expected.histories));
          expect(found.schedules).toBeLessThanOrEqual(expected.schedules);
        }),
        { numRuns: 60, seed: 1 },
      );
      expect(compared).toBeGreaterThan(30);
    },
  );

  test('rejects replicas that share a module-level variable', async () => {
    const sharing = (await load('./sharing-replica.js')) as StartReplica;
    const searched = search(systemOf([], 0, false, sharing), { violates: () => false });
    await expect(searched).rejects.toThrow('which all nodes share');
  });
});
