import type { Integer } from 'porcupine-ts';
import type { Anomaly } from '../../api/anomaly.js';
import { defineChecker, type Findings } from '../../api/checker.js';
import { actorName, capitalizedActor } from '../../api/explainer.js';
import { say, strong } from '../../base/sentence.js';
import { HistoryError, isMap, positionOf } from '../../history/event.js';
import { formatJson } from '../../history/json.js';
import type { Operation } from '../../history/operation.js';
import { inEventOrder } from '../core/event-order.js';
import { Witness } from '../core/witness.js';
import { doubtAbout, hasNoSmallerToken, type HoldPair, isToken, lockOperations, locksOf } from './holds.js';

/**
 * Fencing: if a lock answers tokens (a number, or `{"fence": TOKEN}`), each is greater than those before it. A
 * resource, written by `fenced-write` of a token or of `{"token": TOKEN, …}`, accepts no token that is smaller than one
 * it has already accepted (Kleppmann, "How to do distributed locking", 2016). A lock that times out has two holders if
 * one of them is paused, but then only the later one can still write.
 *
 *     p1  ├─ acquire: 33 ─┤                                  ├─ fenced-write 33 ─┤
 *     p2                     ├─ acquire: 34 ─┤ ├─ fenced-write 34 ─┤
 *
 * Each key is a separate lock, and a separate resource.
 */
export const fencing = defineChecker({
  guarantee: 'fencing',
  title: 'Fencing',
  meaning: 'Tokens of a lock grow, and whoever was replaced as its holder can no longer write.',
  summary: 'the fencing tokens of a lock grow, and its resource refuses older ones',
  operations: lockOperations,
  dataTypes: ['lock'],
  what: 'tokens given or shown after others',
  find(history): Findings {
    const locks = locksOf(history.operations);
    const resources = resourcesOf(history.operations);
    return {
      anomalies: [
        ...locks.flatMap(({ shrunk }) => shrunk.map(tokenNotGrowing)),
        ...resources.flatMap((resource) => resource.stale),
      ],
      checked: [...locks.map(({ tokens }) => tokens), ...resources.map(({ checked }) => checked)].reduce(
        (sum, count) => sum + count,
        0,
      ),
      ...doubtAbout(locks),
    };
  },
  anomalies: {
    /** A fencing token was not greater than that of an earlier holder. */
    'token-not-growing': {
      object: 'the lock',
      headline: (key) => `Fencing token of ${key} did not grow`,
      explain(explainer) {
        const [first] = explainer.operations;
        const second = explainer.operations.at(-1);
        if (!first || !second || first === second) return undefined;
        const release = explainer.operations.length > 2 ? explainer.operations[1] : undefined;
        const released = release ? ` and began to release it at ${explainer.at(release.invokedAt)}` : '';
        return {
          sentence: say`${capitalizedActor(first)} was given ${explainer.key} with the token ${explainer.value(explainer.fact('before'))} at ${explainer.at(first.completedAt)}${released}. At ${explainer.at(second.completedAt)} ${actorName(second)} was given it with the token ${explainer.value(explainer.fact('token'))}, which is not greater: ${strong('by their tokens nobody can tell who is the later holder.')}`,
        };
      },
    },
    /** A resource accepted a fencing token although it had seen a greater one. */
    'stale-token-accepted': {
      object: 'the resource',
      headline: (key) => `Old fencing token accepted by ${key}`,
      explain(explainer) {
        const [newer, stale] = explainer.operations;
        if (!newer || !stale) return undefined;
        return {
          sentence: say`${capitalizedActor(newer)} wrote to ${explainer.key} with the token ${explainer.value(explainer.fact('before'))}, and that was accepted at ${explainer.at(newer.completedAt)}. At ${explainer.at(stale.invokedAt)} ${actorName(stale)} began to write with the token ${explainer.value(explainer.fact('token'))}, and was accepted, too: ${strong('a holder that had been replaced could still write.')}`,
        };
      },
    },
  },
});

function tokenNotGrowing({ hold, other }: HoldPair): Anomaly {
  const { acquire, token } = hold;
  // The release is part of the proof only if nothing else shows that the second grant was a new one, and later.
  const isEvident = acquire.process !== other.acquire.process && hasNoSmallerToken(hold, other);
  const release = isEvident ? undefined : hold.release;
  return new Witness()
    .add(acquire, release, other.acquire)
    .relate(acquire, release, 'session order')
    .inRealTime(acquire, other.acquire)
    .anomaly({
      kind: 'token-not-growing',
      guarantee: 'fencing',
      ...keyOf(acquire),
      facts: { before: token ?? null, token: other.token ?? null },
    });
}

/** A resource that accepts writes with tokens. */
class Resource {
  checked = 0;
  /** The write with the greatest token that has been accepted so far. */
  #greatest: { readonly write: Operation; readonly token: Integer } | undefined;
  readonly stale: Anomaly[] = [];

  began(write: Operation): void {
    const greatest = this.#greatest;
    if (!greatest) return;
    this.checked++;
    const token = tokenWritten(write);
    if (token < greatest.token) this.stale.push(staleToken(greatest.write, greatest.token, write, token));
  }

  accepted(write: Operation): void {
    const token = tokenWritten(write);
    if (token > (this.#greatest?.token ?? -Infinity)) this.#greatest = { write, token };
  }
}

function resourcesOf(operations: readonly Operation[]): readonly Resource[] {
  const resources = new Map<string | undefined, Resource>();
  const written = operations.filter(({ f, type }) => f === 'fenced-write' && type === 'ok');
  for (const { key } of written) if (!resources.has(key)) resources.set(key, new Resource());
  inEventOrder(written, {
    began: (write) => resources.get(write.key)?.began(write),
    ended: (write) => resources.get(write.key)?.accepted(write),
  });
  return [...resources.values()];
}

function staleToken(newer: Operation, before: Integer, write: Operation, token: Integer): Anomaly {
  return new Witness()
    .add(newer, write)
    .inRealTime(newer, write)
    .anomaly({
      kind: 'stale-token-accepted',
      guarantee: 'fencing',
      ...keyOf(write),
      facts: { before, token },
    });
}

/**
 * Returns the token with which a resource was written, from the answer or else from the argument.
 * @throws HistoryError when the write has no token
 */
function tokenWritten(operation: Operation): Integer {
  const { input, output } = operation;
  for (const value of [output, input]) {
    const token = isMap(value) ? (value['token'] ?? value['fence']) : value === input ? value : undefined;
    if (isToken(token)) return token;
  }
  throw new HistoryError(
    positionOf(operation),
    `expected the value of this fenced-write to be a token, as a number or in {"token": TOKEN}, but it is ${formatJson(input)}.`,
  );
}

const keyOf = ({ key }: Operation): { key?: string } => (key === undefined ? {} : { key });
