import type { Stream } from '../../src/base/random.js';

/** A mutation of a file's bytes. */
type Damage = (bytes: Buffer, random: Draw) => Buffer;

/** A source of random integers and choices. */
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

/** Unexpected values to substitute for valid ones. */
const unexpectedValues: readonly unknown[] = [
  ...[null, true, false, 0, -1, 0.5, 2, 1e21, -1e308, '', 'x', '0', [], [null], [[]], {}, { x: 1 }],
  ...['__proto__', 'constructor', '\u0000', '\ud800', '‮', '../..', 'a'.repeat(5_000)],
  ...[[1, 'two', { three: 3 }], { kind: 'x' }, JSON.parse('{"__proto__":{"x":1}}') as unknown],
];

interface Field {
  readonly parent: Record<string, unknown>;
  readonly name: string;
}

function fieldsIn(value: unknown, fields: Field[] = []): Field[] {
  if (typeof value !== 'object' || value === null) return fields;
  const parent = value as Record<string, unknown>;
  for (const name of Object.keys(parent)) {
    fields.push({ parent, name });
    fieldsIn(parent[name], fields);
  }
  return fields;
}

/** Mutates one position in a JSON value. */
function changeValue(json: unknown, random: Draw): unknown {
  const fields = fieldsIn(json);
  if (fields.length === 0 || random.below(20) === 0) return random.of(unexpectedValues);
  // Top-level fields matter more than the thousandth element of a list.
  const { parent, name } = random.below(2) ? random.of(fields) : random.of(fields.slice(0, 20));
  const act = random.below(10);
  if (act === 0) delete parent[name];
  else if (act === 1) parent[name] = nested(random.of([50, 5_000]));
  else if (act === 2) parent[name] = random.of(fields).parent[name];
  else if (act === 3) {
    parent[random.of(['x', '__proto__x', 'version', 'kind'])] = parent[name];
    delete parent[name];
  } else parent[name] = random.of(unexpectedValues);
  return json;
}

/** Replaces one value in a JSON file, or in one line of a JSONL file. */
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
    const offset = random.below(bytes.length + 1);
    const end = Math.min(bytes.length, offset + removed(random));
    return Buffer.concat([bytes.subarray(0, offset), Buffer.from(inserted(random)), bytes.subarray(end)]);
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
  'deleted bytes': spliced(
    (random) => random.of([1, 3, 40, 4_000]),
    () => '',
  ),
  'inserted bytes': spliced(
    () => 0,
    (random) => random.of(garbage),
  ),
  'a changed byte': spliced(
    () => 1,
    (random) => Buffer.from([random.below(256)]),
  ),
  'deep brackets': spliced(
    () => 0,
    (random) => random.of(['[', '{"a":', '(']).repeat(random.of([100, 20_000])),
  ),
  'duplicated lines': (bytes, random) => {
    const lines = bytes.toString().split('\n');
    const offset = random.below(lines.length);
    return Buffer.from([...lines.slice(0, offset + 1), ...lines.slice(Math.max(0, offset - 2))].join('\n'));
  },
};

/** Applies a random mutation to a file's bytes, and returns its name with the result. */
export function damage(bytes: Buffer, random: Draw): { readonly how: string; readonly bytes: Buffer } {
  const how = random.of(Object.keys(damages));
  return { how, bytes: (damages[how] as Damage)(bytes, random) };
}
