import {
  type Body,
  type Client,
  type Completion,
  completionOf,
  type PlannedOperation,
  type RequestResult,
  type SendRequest,
  type ClientSession,
  type Value,
} from 'splitbrain';
import { regionOf } from '../parts/cluster.js';
import { type Dot, sortedSet } from '../parts/crdt.js';
import { isQuorum, type QuorumCaller, type Response } from '../parts/quorum-call.js';
import { sendWithFailover, successBody } from '../parts/requests.js';
import { type CausalContext, updateOperations } from './cell.js';
import { Coordinator } from './coordinator.js';
import type { LeaderlessOptions } from './options.js';
import { Quorums } from './ring.js';

/** A client of the leaderless store. It knows the ring, and remembers the causal context of each page. */
export class LeaderlessClient implements Client {
  readonly #session: ClientSession;
  readonly #options: LeaderlessOptions;
  readonly #contexts = new Map<string, CausalContext>();
  readonly #quorumsByRegion = new Map<string, Quorums>();
  #saveCount = 0;
  #writeCount = 0;

  constructor(session: ClientSession) {
    this.#session = session;
    this.#options = session.options as LeaderlessOptions;
  }

  invoke(operation: PlannedOperation, send: SendRequest, done: (completion: Completion) => void): void {
    const { f, key = '', node } = operation;
    const { carts } = this.#options;
    if (this.#session.workload === 'cart' && carts !== 'observed-remove' && cartOperations.includes(f)) {
      invokeOnCart(operation, carts, this.#router(send), done);
      return;
    }
    this.#router(send)(node, this.#requestOf(operation), (result) => {
      const body = successBody(result);
      if (body) this.#updateContext(f, key, body);
      const isInspection = body && f === 'inspect';
      done(completionOf(operation, isInspection ? this.#withoutForeignKeys(node, body) : result));
    });
  }

  #requestOf({ f, key, value }: PlannedOperation): Body {
    switch (f) {
      case 'delete':
        // A deletion writes a tombstone. Otherwise a replica that missed it would resurrect the old value.
        return { type: 'write', key, value: null };
      case 'multi-read':
        return { type: f, keys: Object.keys(value as Record<string, Value>) };
      case 'save': {
        const context = this.#options.context === 'sent' ? this.#contexts.get(key as string) : undefined;
        const id = { origin: `c${this.#session.client}`, number: ++this.#saveCount };
        return { type: f, key, value, context, ...(this.#options.versions === 'client-ids' && { id }) };
      }
      default:
        return key === undefined ? { type: f, value } : { type: f, key, value };
    }
  }

  #updateContext(f: string, key: string, response: Body): void {
    const { seen = {}, id } = response as Partial<CausalContext> & { readonly id?: Dot };
    if (f === 'open') this.#contexts.set(key, { seen });
    if (f === 'save' && id)
      this.#contexts.set(key, { seen: this.#contexts.get(key)?.seen ?? {}, lastWrite: id });
  }

  /** Marks the keys that a node does not replicate, so that undelivered hints do not count as its state. */
  #withoutForeignKeys(node: string, response: Body): RequestResult {
    const foreign = (this.#session.keys ?? []).filter((key) => !this.#quorums(node).isReplica(node, key));
    const marks = Object.fromEntries(foreign.map((key) => [key, { elsewhere: true }]));
    return { kind: 'reply', body: { ...response, value: { ...(response['value'] as object), ...marks } } };
  }

  /** Returns a function that routes each request to a coordinator that can execute it. */
  #router(send: SendRequest): SendRequest {
    return (node, request, done) => {
      if (updateOperations.includes(request.type)) {
        sendWithFailover(this.#updateCoordinators(node, request['key'] as string), request, send, done);
        return;
      }
      const coordinator = this.#options.coordinator === 'client' ? this.#coordinator(node, send) : undefined;
      if (!coordinator?.receive(request, (body) => done({ kind: 'reply', body }))) send(node, request, done);
    };
  }

  /** Returns the replicas to try for an update. With `coordinator=node`, a client whose node is one uses only that node. */
  #updateCoordinators(node: string, key: string): readonly string[] {
    const { replicas } = this.#quorums(node).preferenceList(key);
    if (!replicas.includes(node)) return replicas;
    return this.#options.coordinator === 'client' ? [...new Set([node, ...replicas])] : [node];
  }

  #quorums(node: string): Quorums {
    const region = regionOf(node);
    const quorums =
      this.#quorumsByRegion.get(region) ?? new Quorums(this.#options, () => this.#session.nodes, region);
    this.#quorumsByRegion.set(region, quorums);
    return quorums;
  }

  #coordinator(node: string, send: SendRequest): Coordinator {
    return new Coordinator({
      options: this.#options,
      bugs: new Set(),
      quorums: this.#quorums(node),
      caller: clientCaller(send),
      epoch: () => 0,
      isReady: () => true,
      nextTag: () => `c${this.#session.process}.${++this.#writeCount}`,
      wallMs: this.#session.nowMs,
    });
  }
}

/** Makes quorum calls from a client, which has no timers. It contacts a fallback node when a request fails. */
const clientCaller = (send: SendRequest): Pick<QuorumCaller, 'call'> => ({
  call(quorum, request, _timeoutMs, done) {
    const responses: Response[] = [];
    const fallbacks = [...(quorum.fallbacks ?? [])];
    let pending = 0;
    let isDone = false;
    const finish = (outcome: readonly Response[] | undefined): void => {
      if (isDone) return;
      isDone = true;
      done(outcome);
    };
    const contact = (node: string, owner = node): void => {
      pending++;
      send(node, owner === node ? request : { ...request, for: owner }, (result) => {
        pending--;
        const body = successBody(result);
        if (body) responses.push({ from: node, owner, body });
        if (isQuorum(quorum, responses)) finish([...responses]);
        else if (!body && fallbacks.length > 0) contact(fallbacks.shift() as string, owner);
        else if (pending === 0) finish(undefined);
      });
    };
    if (quorum.size <= 0) finish([]);
    else for (const node of quorum.nodes) contact(node);
  },
});

const cartOperations = ['read', 'add', 'remove'];

/** A shopping cart with tombstones for the removed items. With `carts=union`, a cart is stored as a plain list. */
interface Cart {
  readonly gone: readonly Value[];
  readonly items: readonly Value[];
}

function mergeCarts(siblings: readonly (Cart | readonly Value[])[]): Cart {
  const carts = siblings.map((sibling) => ('gone' in sibling ? sibling : { gone: [], items: sibling }));
  const gone = [...new Set(carts.flatMap((cart) => cart.gone))];
  const items = [...new Set(carts.flatMap((cart) => cart.items))];
  return { gone, items: items.filter((item) => !gone.includes(item)) };
}

/** Updates a cart as Dynamo's applications do: reads all siblings, merges them, and saves the result with its context. */
function invokeOnCart(
  operation: PlannedOperation,
  mode: 'union' | 'tombstones',
  send: SendRequest,
  done: (completion: Completion) => void,
): void {
  const { f, key, node, value } = operation;
  send(node, { type: 'open', key }, (opened) => {
    const body = successBody(opened);
    if (!body) {
      // Nothing has been written yet, so even a timeout is a definite failure.
      const { error = { kind: 'unread' } } = completionOf(operation, opened);
      done({ type: 'fail', value, error });
      return;
    }
    const { items, gone } = mergeCarts((body['value'] ?? []) as readonly Cart[]);
    if (f === 'read') done({ type: 'ok', value: sortedSet(items) as Value });
    else if (f === 'remove' && !items.includes(value)) {
      done({ type: 'fail', value, error: { kind: 'not-there', text: 'the item is not in the cart' } });
    } else {
      const rest = items.filter((item) => item !== value);
      const cart = f === 'add' ? { gone, items: [...rest, value] } : { gone: [...gone, value], items: rest };
      const context = { seen: body['seen'] ?? {} };
      send(node, { type: 'save', key, value: mode === 'union' ? cart.items : cart, context }, (saved) =>
        done(completionOf(operation, saved)),
      );
    }
  });
}
