import fc, { type Arbitrary } from 'fast-check';
import type { Value } from '../../src/history/event.js';
import type { Draft } from './make-history.js';

/** Parameters of a random history. */
export interface Shape {
  readonly keys: readonly string[];
  readonly processes: number;
  readonly maxOperations: number;
  /** Kinds of operations; a kind that is listed more often is drawn more often. */
  readonly kinds: readonly ('write' | 'read' | 'multi-read' | 'final read')[];
  /** Outcomes of writes; one that is listed more often is drawn more often. */
  readonly outcomes: readonly ('ok' | 'fail' | 'info')[];
}

/**
 * Generates small random histories, which may be inconsistent. Each process runs sequential operations of random
 * duration. Reads return a value written to their key, null, or occasionally a value that is never written.
 */
export function arbitraryHistory({
  keys,
  processes,
  maxOperations,
  kinds,
  outcomes,
}: Shape): Arbitrary<Draft[]> {
  const operation = fc.record({
    process: fc.nat({ max: processes - 1 }),
    kind: fc.constantFrom(...kinds),
    key: fc.constantFrom(...keys),
    outcome: fc.constantFrom(...outcomes),
    pause: fc.integer({ min: 1, max: 6 }),
    duration: fc.integer({ min: 1, max: 8 }),
    picks: fc.array(fc.nat({ max: 40 }), { minLength: keys.length, maxLength: keys.length }),
  });
  return fc.array(operation, { minLength: 2, maxLength: maxOperations }).map((steps) => {
    const written = new Map<string, number[]>(keys.map((key) => [key, []]));
    for (const [index, { kind, key }] of steps.entries())
      if (kind === 'write') written.get(key)?.push(index + 1);
    const valueAt = (key: string, pick: number): Value => {
      const values = [null, ...(written.get(key) ?? [])];
      return pick === 40 ? 99 : (values[pick % values.length] ?? null);
    };
    // An indeterminate operation retires its process, and a new one replaces it.
    const numbers = Array.from({ length: processes }, (_, process) => process);
    const free = new Array<number>(processes).fill(0);
    return steps.map(({ process, kind, key, outcome, pause, duration, picks }, index): Draft => {
      const invoked = (free[process] as number) + pause;
      const ended = invoked + duration;
      free[process] = ended;
      const about = { process: numbers[process] as number, invoked, ended };
      if (kind === 'write') {
        if (outcome === 'info') numbers[process] = about.process + processes;
        return { ...about, f: 'write', key, value: index + 1, type: outcome };
      }
      if (kind === 'multi-read') {
        const values = keys.map((name, number) => [name, valueAt(name, picks[number] ?? 0)]);
        return { ...about, f: 'multi-read', value: Object.fromEntries(values) as Value };
      }
      const value = valueAt(key, picks[0] ?? 0);
      return { ...about, f: 'read', key, value, ...(kind === 'final read' && { final: true }) };
    });
  });
}
