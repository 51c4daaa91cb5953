import { type Host, type Replica, ReplicaError, type StartReplica } from '../../api/host.js';
import { stream } from '../../base/random.js';
import { LocalDisk } from './local-disk.js';
import { LocalTimers } from './local-timers.js';
import type { Messages } from './messages.js';
import { StateText } from './state-text.js';

/** Wall time at which every schedule begins, in milliseconds since 1970: 2026-01-01T00:00:00Z. */
const EPOCH_MS = 1_767_225_600_000;

/** Something that happens to a node: it starts, crashes, ends a sync, lets its next timer fire, or receives a message. */
export type NodeInput = 'start' | 'crash' | 'sync' | 'timer' | number;

/** The system whose nodes are looked at one by one. */
export interface LocalWorld {
  readonly seed: string;
  readonly nodes: readonly string[];
  readonly start: StartReplica;
  readonly options: Readonly<Record<string, unknown>>;
  readonly messages: Messages;
  /** True to take each way to a state for another state. For tests. */
  readonly isPlain?: boolean;
}

/** One node alone. What it sends is collected, and what it receives comes from the search. */
export class LocalNode {
  readonly #id: string;
  readonly #world: LocalWorld;
  readonly disk = new LocalDisk();
  readonly timers = new LocalTimers();
  #constants = new Map<object, string>();
  #replica: Replica | undefined;
  #life = 0;
  #draws = 0;
  #nowMs = 0;
  #sent: number[] = [];
  #toItself: number[] = [];
  /** Message of the error with which the replica ended itself; undefined if it did not. */
  failure: string | undefined;
  /** True if the replica asked for the time when something happened last. */
  readsClock = false;

  constructor(id: string, world: LocalWorld) {
    this.#id = id;
    this.#world = world;
  }

  get isAlive(): boolean {
    return this.#replica !== undefined;
  }

  /** Lets something happen to the node. Returns the numbers of the messages that it sends. */
  take(input: NodeInput, nowMs: number): readonly number[] {
    this.#nowMs = nowMs;
    this.readsClock = false;
    this.failure = undefined;
    this.#sent = [];
    try {
      this.#happen(input);
      // Its messages to itself do not travel.
      for (let next = this.#toItself.shift(); next !== undefined; next = this.#toItself.shift()) {
        this.#happen(next);
      }
    } catch (error) {
      // A replica that cannot even start for the first time cannot be tested.
      if (error instanceof ReplicaError || (this.#life === 1 && input === 'start')) throw error;
      this.failure = (error as Error).message;
      this.#end();
    }
    return this.#sent;
  }

  #happen(input: NodeInput): void {
    if (input === 'start') {
      this.#life++;
      this.#draws = 0;
      this.#replica = this.#world.start(this.#host(), { ...this.#world.options });
    } else if (input === 'crash') this.#end();
    else if (input === 'sync') this.disk.endSync();
    else if (input === 'timer') this.timers.fire();
    else {
      const { src, body } = this.#world.messages.get(input);
      this.#replica?.receive(src, body);
    }
  }

  #end(): void {
    this.#replica = undefined;
    this.#toItself = [];
    this.timers.clear();
    this.disk.losePower();
  }

  /** Returns a text of everything on which the node's future depends. */
  describe(): StateText {
    const text = new StateText(this.#constants);
    text.add(this.#life);
    text.add(this.disk.content);
    if (!this.#replica) return text;
    text.add(this.#draws);
    text.add(this.#replica);
    text.add(this.timers.waiting);
    text.add(this.disk.pending);
    return text;
  }

  #host(): Host {
    const { seed, nodes, messages } = this.#world;
    const random = stream(seed, `node/${this.#id}/${this.#life}`);
    const monotonic = (): number => {
      this.readsClock = true;
      return this.#nowMs;
    };
    const clock = { wall: () => EPOCH_MS + monotonic(), monotonic };
    const host: Host = {
      id: this.#id,
      nodes,
      clock,
      disk: this.disk,
      after: (delayMs, action) => this.timers.set(this.#nowMs + Math.max(0, delayMs), action),
      send: (to, body) => {
        const number = messages.number(this.#id, to, body);
        if (to === this.#id) this.#toItself.push(number);
        else this.#sent.push(number);
      },
      random: () => {
        this.#draws++;
        return random.unit();
      },
      log: () => {},
    };
    const parts = [host, ...(Object.values(host) as unknown[]), ...Object.values(clock)];
    this.#constants = new Map(
      parts.flatMap((part, index) => (typeof part === 'string' ? [] : [[part as object, `${index}`]])),
    );
    return host;
  }
}
