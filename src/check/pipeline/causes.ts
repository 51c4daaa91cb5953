import type { Cause } from '../../api/verdict.js';
import { compareNames } from '../../base/collections.js';
import {
  MALFORMED_RESPONSE,
  NOT_JOINED,
  PROTOCOL_VIOLATION,
  REPLICA_CRASH,
  type Value,
} from '../../history/event.js';
import { formatJson } from '../../history/json.js';
import type { History, Operation } from '../../history/operation.js';
import { isLogTransaction, keyOfStep, type Step, stepsOf } from '../../history/steps.js';
import { isList, scalarOf } from '../core/values.js';

/** Maximum number of protocol violations described; all are counted. */
const MAX_TOLD = 5;

/**
 * Returns failures of nodes that no fault explains and no system may have: nodes that ended by
 * themselves, did not recover after the faults, or violated the protocol.
 */
export function ownFailures(history: History): Cause[] {
  return [...crashes(history), ...notJoined(history), ...breaches(history)];
}

const seconds = (ns: number): string => `${(ns / 1e9).toFixed(3)} s`;

function crashes({ faults }: History): Cause[] {
  return faults
    .filter(({ kind }) => kind === REPLICA_CRASH)
    .map(({ value, from }) => {
      const { nodes, why } = value as { readonly nodes: readonly string[]; readonly why: string };
      const text = `Replica ${nodes.join(', ')} crashed by itself at ${seconds(from)}: ${why}`;
      return { kind: 'crash', valid: false, nodes, time: from, text };
    });
}

function notJoined({ faults }: History): Cause[] {
  return faults
    .filter(({ kind }) => kind === NOT_JOINED)
    .map(({ value }) => {
      const { nodes, why } = value as { readonly nodes: readonly string[]; readonly why: string };
      const text = `Node ${nodes.join(', ')} ${why} after all faults had healed`;
      return { kind: 'no-recovery', valid: false, nodes, text };
    });
}

/** A way in which the protocol was violated, the nodes that did so, and the first time. */
interface Breach {
  readonly what: string;
  readonly nodes: Set<string>;
  readonly firstAt: number;
}

/**
 * Returns protocol violations that the cluster noticed, and malformed answers; for each node and kind of operation the
 * first.
 */
function breaches({ faults, operations }: History): Cause[] {
  const all = new Map<string, Breach>();
  const add = (what: string, node: string, at: number): void => {
    const breach = all.get(what) ?? { what, nodes: new Set(), firstAt: at };
    breach.nodes.add(node);
    all.set(what, breach);
  };
  for (const { kind, value, from } of faults) {
    if (kind !== PROTOCOL_VIOLATION) continue;
    const { nodes, what } = value as { readonly nodes: readonly string[]; readonly what: string };
    for (const node of nodes) add(what, node, from);
  }
  const told = new Set<string>();
  for (const { error, node = '', f, endedAt } of operations) {
    if (error?.kind !== MALFORMED_RESPONSE) continue;
    const name = `${node} ${f}`;
    if (told.has(name)) continue;
    told.add(name);
    add(error.text ?? 'gave no answer of its kind.', node, endedAt);
  }
  const causes = [...all.values()].map(({ what, nodes, firstAt }): Cause => {
    const names = [...nodes].sort(compareNames);
    const list = new Intl.ListFormat('en-GB').format(names);
    const text =
      names.length === 1
        ? `Node ${list} broke the protocol at ${seconds(firstAt)}: it ${what}`
        : `Nodes ${list} broke the protocol, first at ${seconds(firstAt)}: each ${what}`;
    return { kind: 'protocol-violation', valid: false, nodes: names, time: firstAt, text };
  });
  const count = causes.length - MAX_TOLD;
  if (count <= 0) return causes;
  const text = `The protocol was broken in ${count} more ways.`;
  return [...causes.slice(0, MAX_TOLD), { kind: 'more-protocol-violations', valid: false, count, text }];
}

const WRITES: ReadonlySet<string> = new Set(['w', 'write', 'append', 'send']);

/**
 * Returns a cause if the response of a transaction alters a requested write or omits a send. Checkers take the writes from
 * the response, so a system that changes a value and reports the changed one would otherwise pass.
 */
export function alteredWrites({ operations }: History): Cause[] {
  const altered = operations.find(altersWrite);
  if (!altered) return [];
  const [request, response] = [altered.input, altered.output].map((steps) => formatJson(steps).slice(0, 200));
  const text = `Process ${altered.process} requested ${request}, but the response has other writes: ${response}. A response must repeat the writes of its request; use null in the request for a value that is chosen later.`;
  return [{ kind: 'altered-write', valid: 'unknown', text }];
}

function altersWrite({ type, input, output }: Operation): boolean {
  if (type !== 'ok') return false;
  const isLog = isLogTransaction(input) && isLogTransaction(output);
  const comparedSteps = (value: Value): readonly Step[] =>
    stepsOf(value).filter(([name]) => !isLog || name === 'send');
  const [request, response] = [comparedSteps(input), comparedSteps(output)];
  // A transaction with conditional writes may execute other steps than it lists, but sends are unconditional.
  if (request.length !== response.length) return isLog && response.length < request.length;
  return request.some((step, position) => {
    const value = step[2] ?? null;
    const reported = response[position] as Step;
    if (value === null || !WRITES.has(step[0]) || !WRITES.has(reported[0])) return false;
    const written = reported[2] ?? null;
    // The response of a send is [offset, message].
    const message = step[0] === 'send' && isList(written) ? (written[1] ?? null) : written;
    return keyOfStep(step) !== keyOfStep(reported) || !(isSame(value, written) || isSame(value, message));
  });
}

const isSame = (a: Value, b: Value): boolean => a === b || scalarOf(a) === scalarOf(b);
