import { describeNodes, type FaultFields, nodesOf } from '../../src/api/fault-fields.js';
import { showName, showText } from '../../src/base/escape.js';
import { timeFormat } from '../../src/base/format.js';
import { showValue } from '../../src/history/describe.js';
import { NOT_JOINED, PROTOCOL_VIOLATION, REPLICA_CRASH, type Value } from '../../src/history/event.js';
import type { FaultWindow, History, Operation, OtherAction } from '../../src/history/operation.js';
import { faults } from '../../src/nemesis/registry.js';

/** Descriptions of faults by their kinds, and of what a target does wrong by itself. */
const descriptions: ReadonlyMap<string, (fields: FaultFields) => string | undefined> = new Map([
  ...faults.map((fault) => [fault.kind, (fields: FaultFields) => fault.describe(fields)] as const),
  [REPLICA_CRASH, describeNodes('crashed by itself:')],
  [NOT_JOINED, describeNodes('not recovered:')],
  [PROTOCOL_VIOLATION, describeNodes('protocol broken by')],
]);

/** Fields that every fault has. */
const shared = new Set(['id', 'kind', 'atMs', 'durationMs']);

/**
 * Describes a fault in one line: `partition (halves): n1 n2 | n3`, `clock of n1, n2 jumps 500 ms ahead`.
 * @param value the fault's fields; those of unknown kinds are listed as they are
 */
export function describeFault(kind: string, value: Value): string {
  const fields: FaultFields =
    typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as FaultFields) : {};
  if (typeof fields['nemesisAction'] === 'string')
    return describeFromElsewhere(kind, fields, fields['nemesisAction']);
  return descriptions.get(kind)?.(fields) ?? describeUnknown(kind, fields);
}

/**
 * Describes a fault by another tool's nemesis. The file's own names for the fault and its target are in brackets:
 * `partition (start-partition majority): n1 | n2 n3`, `kill n1`, `packet (start-packet): n1, n2`.
 */
function describeFromElsewhere(kind: string, fields: FaultFields, called: string): string {
  const { shape, nodes, details: said } = fields;
  const own = [called === kind ? '' : called, typeof shape === 'string' ? shape : ''].filter(
    (word) => word !== '',
  );
  const words = descriptions.get(kind)?.({ ...fields, ...(own.length > 0 && { shape: own.join(' ') }) });
  const inBrackets = own.length > 0 ? ` (${showText(own.join(' '), 60)})` : '';
  if (words !== undefined) return kind === 'partition' ? words : words + inBrackets;
  const whose = nodesOf(nodes);
  const more = whose ?? (typeof said === 'string' ? showText(said, 80) : showValue(said ?? null, 60));
  return showText(kind, 40) + inBrackets + (whose === undefined && said === undefined ? '' : `: ${more}`);
}

/** Describes another action of such a nemesis in the file's own words: `compact {n1: "ok"}`. */
export function describeOtherAction({ name, value, error }: OtherAction): string {
  const words = value === null ? showText(name, 40) : `${showText(name, 40)} ${showValue(value, 60)}`;
  return error ? `${words}: ${showText(error.text ?? error.kind, 80)}` : words;
}

function describeUnknown(kind: string, fields: FaultFields): string {
  const own = Object.entries(fields).filter(([field]) => !shared.has(field));
  const words = own.slice(0, 6).map(([field, value]) => `${showName(field)}=${showValue(value ?? null, 32)}`);
  if (own.length > 6) words.push(`… ${own.length - 6} more`);
  return [showText(kind, 40), ...words].join(' ');
}

/** The time that an operation took. */
type Span = Pick<Operation, 'invokedAt' | 'endedAt'>;

/**
 * Returns the faults that were active at some time between the first invocation and the last completion of some
 * operations.
 */
export function faultsDuring(operations: readonly Span[], { faults }: History): FaultWindow[] {
  const from = Math.min(...operations.map(({ invokedAt }) => invokedAt));
  const to = Math.max(
    ...operations.map(({ invokedAt, endedAt }) => (Number.isFinite(endedAt) ? endedAt : invokedAt)),
  );
  return faults.filter((fault) => fault.from <= to && fault.to >= from);
}

const NAMED = 4;

/** Names those faults in a sentence; undefined where there were none. */
export function meanwhile(operations: readonly Span[], history: History): string | undefined {
  const met = faultsDuring(operations, history);
  if (met.length === 0) return undefined;
  const times = timeFormat(met.flatMap(({ from, to }) => [from, to]));
  const named = met
    .slice(0, NAMED)
    .map(({ kind, value, from, to }) => `${describeFault(kind, value)} (${times.range(from, to)})`);
  const more = met.length > NAMED ? `; and ${met.length - NAMED} more` : '';
  return `Faults meanwhile: ${named.join('; ')}${more}.`;
}
