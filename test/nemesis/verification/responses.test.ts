// Verification on a cluster that can measure nothing, with scripted requests and a manual clock.

import { expect, test } from 'vitest';
import type { Completion } from '../../../src/api/client.js';
import { type AdminPort, CLIENTS, type ClusterKind, type RequestResult } from '../../../src/api/cluster.js';
import type { ProcessState } from '../../../src/api/monitor.js';
import type { FaultEffect } from '../../../src/history/fault-effect.js';
import { Verifier } from '../../../src/nemesis/verification/verifier.js';

const completed = (completion: Partial<Completion>, more: object = {}): RequestResult => ({
  kind: 'reply',
  body: { type: 'completed', completion, ...more },
});
const ok = completed({ type: 'ok' });
const failed = completed({ type: 'fail' });

/** @param state what the monitor says about every node */
function scenario(kind: ClusterKind = 'existing', state?: ProcessState) {
  const nodes = ['n1', 'n2'];
  let nowMs = 0;
  const unknown = (): undefined => undefined;
  const monitor = { process: () => state, clock: unknown, disk: unknown, links: unknown };
  const verifier = new Verifier({ kind, nodes, now: () => nowMs * 1e6 }, monitor);
  const primitives = {
    nodes,
    kill: unknown,
    restart: unknown,
    pause: unknown,
    resume: unknown,
    partition: unknown,
  };
  return {
    fault: (id = 'f') => verifier.portFor(id, primitives as unknown as AdminPort),
    wait: (ms: number): void => void (nowMs += ms),
    /** Sends requests to n1. Without a result, they stay pending. */
    send: (result?: RequestResult, count = 1): void => {
      const request = verifier.watch((_client, _node, _body, _timeoutMs, done) => result && done(result));
      for (let sent = 0; sent < count; sent++) request('c0', 'n1', { type: 'read' }, 1_000, () => {});
    },
    /** Returns the fault's measurements, or why it had no effect. */
    conclude: (id = 'f') => {
      void verifier.beforeHealing(id, undefined);
      const effect = verifier.conclude({ id, kind: id }) as FaultEffect;
      return effect.none?.kind ?? effect.measured;
    },
  };
}

test.each<[string, RequestResult | undefined, unknown]>([
  ['serves a request', ok, 'answered'],
  ['responds with an error', { kind: 'reply', body: { type: 'error', code: 11 } }, 'answered'],
  ['is replaced by the driver', completed({ type: 'ok' }, { mayBeRouted: true }), 'not-observed'],
  ['is replaced by a redirect', completed({ type: 'ok', node: 'n2' }), 'not-observed'],
  ['stays silent', undefined, { unserved: 1 }],
])('a paused node that %s', (_, result, expected) => {
  const { fault, wait, send, conclude } = scenario();
  void fault().pause(['n1']);
  wait(100);
  send(result);
  wait(200);
  expect(conclude()).toEqual(expected);
});

test.each<[ClusterKind, unknown]>([
  ['docker', { killed: 1 }],
  ['existing', { killed: 1 }],
  ['processes', 'answered'],
])('a success on a node that is measured to be down, on %s', (kind, expected) => {
  const { fault, wait, send, conclude } = scenario(kind, 'down');
  void fault().kill(['n1'], 'kept');
  wait(100);
  send(ok);
  expect(conclude()).toEqual(expected);
});

test('a response after another fault has restarted the node does not refute a kill', () => {
  const { fault, wait, send, conclude } = scenario('processes', 'down');
  void fault().kill(['n1'], 'kept');
  void fault('other').restart(['n1']);
  wait(100);
  send(ok);
  expect(conclude()).toEqual({ killed: 1 });
});

test('requests that were already waiting when a slow pause command returned are evidence', () => {
  const { fault, wait, send, conclude } = scenario();
  send(undefined, 3);
  wait(300);
  void fault().pause(['n1']);
  wait(300);
  expect(conclude()).toEqual({ unserved: 3 });
});

test('silence is no evidence while the clients are cut off', () => {
  const { fault, wait, send, conclude } = scenario();
  void fault('other').partition([[CLIENTS, 'n1']]);
  void fault().pause(['n1']);
  send(undefined, 3);
  wait(300);
  expect(conclude()).toBe('not-observed');
  expect(conclude('other')).toBe('clients-only');
});

test.each<[string, { failuresBefore?: number; failures?: number; overlaps?: true }, unknown]>([
  ['an outage', {}, { unserved: 10 }],
  ['a single error', { failures: 1 }, 'not-observed'],
  ['errors that are normal for the system', { failuresBefore: 50 }, 'not-observed'],
  ['an outage during another fault', { overlaps: true }, 'not-observed'],
])('%s as evidence for a partition', (_, { failuresBefore = 0, failures = 10, overlaps }, expected) => {
  const { fault, wait, send, conclude } = scenario();
  send(ok, 100);
  send(failed, failuresBefore);
  wait(10);
  if (overlaps) void fault('other').kill(['n2'], 'kept');
  void fault().partition([['n1', 'n2']]);
  send(ok, 10);
  send(failed, failures);
  expect(conclude()).toEqual(expected);
});
