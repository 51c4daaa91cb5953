import { existsSync, readFileSync } from 'node:fs';
import { formatJson } from './format-json.js';
import type { Value } from './event.js';
import { parseJson } from './parse-json.js';

/**
 * One line of `ground-truth.jsonl`, which only simulations record: a write of a register reached a replica, which stored it,
 * or ignored it because it had something newer.
 */
export interface GroundTruthEvent {
  /** Nanoseconds since the run began. */
  readonly at: number;
  readonly node: string;
  /** Number of the node's life. Each life begins with what the disk holds, and reveals that first. */
  readonly life: number;
  readonly key: string;
  /**
   * Position of the write in the order of the key's versions, which is the same on all replicas. It is compared part by
   * part.
   */
  readonly version: readonly (number | string)[];
  /** The value that was written. */
  readonly value: Value;
  /** The value that the replica shows from then on. */
  readonly holds: Value;
}

/** Formats a revelation as a line of `ground-truth.jsonl`, without the line break. The fields have a fixed order. */
export function formatGroundTruthEvent({
  at,
  node,
  life,
  key,
  version,
  value,
  holds,
}: GroundTruthEvent): string {
  return formatJson({ at, node, life, key, version, value, holds });
}

/** Returns a line as a revelation; undefined if it is none. A schema would take longer than the parsing. */
function revelationIn(line: string): GroundTruthEvent | undefined {
  let parsed: unknown;
  try {
    parsed = parseJson(line);
  } catch {
    return undefined;
  }
  const { at, node, life, key, version, value, holds } = (parsed ?? {}) as Record<string, unknown>;
  const isWhole =
    Number.isFinite(at) &&
    typeof node === 'string' &&
    Number.isFinite(life) &&
    typeof key === 'string' &&
    Array.isArray(version) &&
    version.every((part) => Number.isFinite(part) || typeof part === 'string') &&
    value !== undefined &&
    holds !== undefined;
  return isWhole ? (parsed as GroundTruthEvent) : undefined;
}

/**
 * Reads a `ground-truth.jsonl` file; returns undefined if it does not exist.
 * @throws Error that names the malformed line
 */
export function readTruth(path: string): readonly GroundTruthEvent[] | undefined {
  if (!existsSync(path)) return undefined;
  const lines = readFileSync(path, 'utf8').split('\n');
  // Text after the last line break is a torn line, left by a controller that died.
  lines.pop();
  return lines.map((line, index) => {
    const truthEvent = revelationIn(line);
    if (truthEvent) return truthEvent;
    throw new Error(
      `${path}, line ${index + 1}: expected what a replica took in, but found ${line.slice(0, 60)}.`,
    );
  });
}

/**
 * Compares versions part by part: negative if the first is older. Numbers come before texts, and a version before any
 * longer one that begins with it.
 */
export function compareVersions(a: GroundTruthEvent['version'], b: GroundTruthEvent['version']): number {
  for (let i = 0; i < a.length; i++) {
    const one = a[i] as number | string;
    const other = b[i];
    if (other === undefined) return 1;
    if (typeof one !== typeof other) return typeof one === 'number' ? -1 : 1;
    if (one !== other) return one < other ? -1 : 1;
  }
  return a.length - b.length;
}
