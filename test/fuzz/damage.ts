import type { Stream } from '../../src/base/random.js';

/** Something that may happen to the bytes of a file. */
type Damage = (bytes: Buffer, random: Draw) => Buffer;

/** Draws whole numbers below a bound, and one of several. */
export class Draw {
  readonly #stream: Stream;

  constructor(stream: Stream) {
    this.#stream = stream;
  }

  below(bound: number): number {
    return Math.min(bound - 1, Math.floor(this.#stream.unit() * bound));
  }

  of<T>(choices: readonly T[]): T {
    return choices[this.below(choices.length)] as T;
  }
}

const nested = (depth: number): unknown => JSON.parse('['.repeat(depth) + ']'.repeat(depth));

/** Values that nobody expects where another stood. */
const strangers: readonly unknown[] = [
  ...[null, true, false, 0, -1, 0.5, 2, 1e21, -1e308, '', 'x', '0', [], [null], [[]], {}, { x: 1 }],
  ...['__proto__', 'constructor', '\u0000', '\ud800', '‮', '../..', 'a'.repeat(5_000)],
  ...[[1, 'two', { three: 3 }], { kind: 'x' }, JSON.parse('{"__proto__":{"x":1}}') as unknown],
];

interface Place {
  readonly parent: Record<string, unknown>;
  readonly name: string;
}

function placesIn(value: unknown, regions: Place[] = []): Place[] {
  if (typeof value !== 'object' || value === null) return regions;
  const parent = value as Record<string, unknown>;
  for (const name of Object.keys(parent)) {
    regions.push({ parent, name });
    placesIn(parent[name], regions);
  }
  return regions;
}

/** Changes one place of a JSON value. */
function changeValue(json: unknown, random: Draw): unknown {
  const regions = placesIn(json);
  if (regions.length === 0 || random.below(20) === 0) return random.of(strangers);
  // Fields at the top matter more than the thousandth number of a list.
  const { parent, name } = random.below(2) ? random.of(regions) : random.of(regions.slice(0, 20));
  const act = random.below(10);
  if (act === 0) delete parent[name];
  else if (act === 1) parent[name] = nested(random.of([50, 5_000]));
  else if (act === 2) parent[name] = random.of(regions).parent[name];
  else if (act === 3) {
    parent[random.of(['x', '__proto__x', 'version', 'kind'])] = parent[name];
    delete parent[name];
  } else parent[name] = random.of(strangers);
  return json;
}

/** The file's JSON with another value somewhere: of the whole, or of one of its lines. */
const changedJson: Damage = (bytes, random) => {
  const text = bytes.toString();
  try {
    const [, before = '', json = text] = /^(export default )([^]*)$/.exec(text) ?? [];
    return Buffer.from(before + JSON.stringify(changeValue(JSON.parse(json), random), undefined, 2));
  } catch {
    const lines = text.split('\n');
    const index = random.below(lines.length);
    try {
      lines[index] = JSON.stringify(changeValue(JSON.parse(lines[index] as string), random));
    } catch {
      lines.splice(index, 1);
    }
    return Buffer.from(lines.join('\n'));
  }
};

const spliced =
  (removed: (random: Draw) => number, inserted: (random: Draw) => string | Buffer): Damage =>
  (bytes, random) => {
    const at = random.below(bytes.length + 1);
    const end = Math.min(bytes.length, at + removed(random));
    return Buffer.concat([bytes.subarray(0, at), Buffer.from(inserted(random)), bytes.subarray(end)]);
  };

const garbage = [
  '\u0000',
  '\ufeff',
  '"',
  '\\',
  '{',
  ']',
  ',',
  '\n',
  '\r',
  '\u2028',
  '-',
  '9'.repeat(400),
  '(',
];

const damages: Readonly<Record<string, Damage>> = {
  'another value': changedJson,
  'another value again': changedJson,
  'yet another value': (bytes, random) => changedJson(changedJson(bytes, random), random),
  'cut off': (bytes, random) => bytes.subarray(0, random.below(bytes.length + 1)),
  empty: () => Buffer.alloc(0),
  'a piece is missing': spliced(
    (random) => random.of([1, 3, 40, 4_000]),
    () => '',
  ),
  'something is in between': spliced(
    () => 0,
    (random) => random.of(garbage),
  ),
  'a byte is another': spliced(
    () => 1,
    (random) => Buffer.from([random.below(256)]),
  ),
  'deep brackets': spliced(
    () => 0,
    (random) => random.of(['[', '{"a":', '(']).repeat(random.of([100, 20_000])),
  ),
  'lines are twice there': (bytes, random) => {
    const lines = bytes.toString().split('\n');
    const at = random.below(lines.length);
    return Buffer.from([...lines.slice(0, at + 1), ...lines.slice(Math.max(0, at - 2))].join('\n'));
  },
};

/** Damages a file's bytes in one way that is drawn; also says which. */
export function damage(bytes: Buffer, random: Draw): { readonly how: string; readonly bytes: Buffer } {
  const how = random.of(Object.keys(damages));
  return { how, bytes: (damages[how] as Damage)(bytes, random) };
}
