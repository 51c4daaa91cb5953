import {
  type Client,
  type ClientSession,
  type Completion,
  completionOf,
  type PlannedOperation,
  type RequestResult,
  type SendRequest,
  type Value,
} from 'splitbrain';
import { type Body, isError } from 'splitbrain/replica';
import { askFirst } from '../parts/ask-first.js';
import { placeOf } from '../parts/place-of.js';
import { cartClient } from './carts.js';
import { changeNames, type Context } from './changes.js';
import { gatherThrough } from './client-gather.js';
import { Coordinator } from './coordinator.js';
import type { LeaderlessOptions } from './options.js';
import { Quorums } from './quorums.js';
import { serveRequest } from './serve-request.js';

/** Names of the operations that clients support. */
export const operations = [
  'read',
  'write',
  'delete',
  'multi-read',
  'open',
  'save',
  'add',
  'remove',
  'increment',
  'inspect',
] as const;

/** Makes a client of the leaderless store. It knows where keys are, and remembers what it has seen of pages. */
export function connect(session: ClientSession): Client {
  const options = session.options as LeaderlessOptions;
  const { nodes } = session;
  const contexts = new Map<string, Context>();
  const quorums = new Quorums(options, () => nodes, '');
  let numbered = 0;

  const ownCoordinator = options.coordinator === 'client' ? coordinatorOf(session, options) : undefined;

  /** Returns the nodes that a change is sent to, one after the other, until one can be reached. */
  const ableNodes = (node: string, { key }: Body): readonly string[] => {
    const { homes } = quorums.placementOf(key as string);
    if (!homes.includes(node)) return homes;
    // Without a coordinator of its own, a client depends on its node.
    return ownCoordinator ? [node, ...homes.filter((home) => home !== node)] : [node];
  };

  const send = (
    ask: SendRequest,
    node: string,
    request: Body,
    done: (answer: RequestResult) => void,
  ): void => {
    if (ownCoordinator?.(ask, node, request, done)) return;
    if (changeNames.includes(request.type)) askFirst(ableNodes(node, request), request, ask, done);
    else ask(node, request, done);
  };

  const requestOf = ({ f, key, value }: PlannedOperation): Body => {
    switch (f) {
      case 'delete':
        // The null stays, with its version: otherwise an older value would come back from a replica that missed it.
        return { type: 'write', key, value: null };
      case 'multi-read':
        return { type: f, keys: Object.keys(value as Record<string, Value>) };
      case 'save': {
        const context = options.context === 'sent' ? contexts.get(key as string) : undefined;
        const id = { origin: `c${session.client}`, number: ++numbered };
        return { type: f, key, value, context, ...(options.versions === 'client-ids' && { id }) };
      }
      default:
        return key === undefined ? { type: f, value } : { type: f, key, value };
    }
  };

  /** Remembers what the client now knows of a page. */
  const remember = ({ f, key = '' }: PlannedOperation, answer: RequestResult): void => {
    if (answer.kind !== 'reply' || isError(answer.body)) return;
    const { seen = {}, id } = answer.body as Partial<Context> & { readonly id?: Context['own'] };
    if (f === 'open') contexts.set(key, { seen });
    if (f === 'save' && id) contexts.set(key, { seen: contexts.get(key)?.seen ?? {}, own: id });
  };

  /** Returns what a node holds of its own keys; what it still keeps for others does not count. */
  const inspected = (node: string, answer: RequestResult): RequestResult => {
    if (answer.kind !== 'reply' || isError(answer.body)) return answer;
    const foreign = (session.keys ?? []).filter((key) => !quorums.placementOf(key).homes.includes(node));
    const elsewhere = Object.fromEntries(foreign.map((key) => [key, { elsewhere: true }]));
    const value = { ...(answer.body['value'] as object), ...elsewhere };
    return { ...answer, body: { ...answer.body, value } };
  };

  const carts =
    session.workload === 'cart' && options.carts !== 'observed-remove'
      ? cartClient(options.carts)
      : undefined;
  return {
    invoke(operation, ask, done: (completion: Completion) => void) {
      if (carts?.(operation, (...request) => send(ask, ...request), done)) return;
      send(ask, operation.node, requestOf(operation), (answer) => {
        remember(operation, answer);
        done(completionOf(operation, operation.f === 'inspect' ? inspected(operation.node, answer) : answer));
      });
    },
  };
}

/**
 * Returns a function that reads and writes registers as their coordinator, by asking all replicas itself. It returns false for
 * requests that only a node can carry out.
 */
function coordinatorOf({ nodes, process, nowMs }: ClientSession, options: LeaderlessOptions) {
  const near = new Map<string, Quorums>();
  let writes = 0;
  return (ask: SendRequest, node: string, request: Body, done: (answer: RequestResult) => void): boolean => {
    const place = placeOf(node);
    const quorums = near.get(place) ?? new Quorums(options, () => nodes, node);
    near.set(place, quorums);
    const coordinator = new Coordinator({
      options,
      bugs: new Set(),
      quorums,
      gather: gatherThrough(ask),
      epoch: () => 0,
      isReady: () => true,
      nextTag: () => `c${process}.${++writes}`,
      wallMs: nowMs,
    });
    return serveRequest(coordinator, request, (body) => done({ kind: 'reply', body }));
  };
}
