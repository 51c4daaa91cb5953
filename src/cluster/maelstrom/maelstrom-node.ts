import type { Body } from '../../api/message.js';
import { logTail } from '../log-tail.js';
import type { Reaper } from '../processes/guardian.js';
import type { RealTime } from '../real-time.js';
import type { Program } from './find-program.js';
import { exactBody, type NodeMessage, readMessage } from './node-message.js';
import { NodeProcess } from './node-process.js';
import { NodeStartError } from './node-start-error.js';
import type { Topology } from './topologies.js';

/**
 * Milliseconds for a node's first answer. On a busy machine it may have to compile itself or start a virtual machine.
 */
const ANSWER_TIMEOUT_MS = 30_000;
/**
 * Maximum milliseconds during which other messages wait for a node's answer to `init`. Before that the node may not
 * know its own name.
 */
const MAX_HELD_MS = 1_000;
/** Name of the client that sends `init` and `topology`. */
const GREETER = 'c0';

/** Options of a Maelstrom node. */
export interface MaelstromNodeOptions {
  readonly id: string;
  readonly nodes: readonly string[];
  readonly program: Program;
  readonly topology: Topology | undefined;
  readonly logFile: string;
  readonly reaper: Reaper;
  readonly time: RealTime;
  readonly nextMessageId: () => number;
  /** Called with each message that the node writes. */
  readonly onMessage: (message: NodeMessage) => void;
  /** Called with each violation of the protocol, as a sentence without its subject, the node. */
  readonly onProtocolViolation: (what: string) => void;
  /** Called when the node has ended. `how` is undefined if the cluster ended it, or if it ended before it was ready. */
  readonly onEnd: (how: string | undefined) => void;
}

interface Question {
  readonly id: number;
  readonly answered: (body: Body) => void;
  readonly failed: (why: Error) => void;
}

/** A node of the cluster: a process that is started, greeted with `init`, and sent messages as lines. */
export class MaelstromNode {
  readonly #options: MaelstromNodeOptions;
  #process: NodeProcess | undefined;
  /** Lines that wait for the answer to `init`; undefined after it. */
  #held: string[] | undefined;
  #question: Question | undefined;
  #isPaused = false;

  constructor(options: MaelstromNodeOptions) {
    this.#options = options;
  }

  get id(): string {
    return this.#options.id;
  }

  get isRunning(): boolean {
    return this.#process !== undefined;
  }

  /**
   * Starts the process unless it runs, and sends `init`. Resolves when the node has answered, or was killed before it
   * could.
   * @throws NodeStartError with the end of the node's log; the process is gone then
   */
  async start(): Promise<void> {
    if (this.#process) return;
    const { id, nodes, program, logFile, reaper, time, onMessage, onProtocolViolation, onEnd } =
      this.#options;
    this.#held = [];
    const process = new NodeProcess({
      program,
      logFile,
      reaper,
      nowMs: () => time.now() / 1e6,
      onLine: (line) => {
        const message = readMessage(id, line);
        if (typeof message === 'string') onProtocolViolation(message);
        else if (!this.#takesAnswer(message)) onMessage(message);
      },
      onEnd: (how) => {
        this.#process = undefined;
        const asked = this.#question;
        asked?.failed(new Error(how === undefined ? KILLED : `It ended ${how}.`));
        // The failure to start is reported by `start`, and not as a crash of a running cluster.
        onEnd(asked ? undefined : how);
      },
    });
    this.#process = process;
    this.#isPaused = false;
    const release = setTimeout(() => this.#release(), MAX_HELD_MS);
    try {
      await this.#ask({ type: 'init', node_id: id, node_ids: nodes });
    } finally {
      clearTimeout(release);
    }
    this.#release();
  }

  /**
   * Tells the node its neighbours if the workload has a topology.
   * @throws NodeStartError if the node does not answer
   */
  async introduce(): Promise<void> {
    const { topology } = this.#options;
    if (topology && this.#process) await this.#ask({ type: 'topology', topology });
  }

  /** Sends the node a line. Returns false if it does not run. */
  write(line: string): boolean {
    if (this.#held) this.#held.push(line);
    else this.#process?.write(line);
    return this.#process !== undefined;
  }

  async kill(): Promise<void> {
    await this.#process?.kill();
  }

  pause(): void {
    this.#isPaused = this.#process !== undefined;
    this.#process?.pause();
  }

  resume(): void {
    this.#isPaused = false;
    this.#process?.resume();
  }

  /** Writes a line of the controller into the node's log. */
  note(what: string): void {
    this.#process?.note(what);
  }

  #release(): void {
    const held = this.#held ?? [];
    this.#held = undefined;
    for (const line of held) this.#process?.write(line);
  }

  /** Returns true if a message answers the pending `init` or `topology`. */
  #takesAnswer(message: NodeMessage): boolean {
    const asked = this.#question;
    if (!asked || message.to !== GREETER || message.body.in_reply_to !== asked.id) return false;
    asked.answered(exactBody(message));
    return true;
  }

  /**
   * Sends a request that the node must answer before anything else. It does not pass the simulated network, so no fault
   * can stop it.
   */
  async #ask(body: Body): Promise<void> {
    const { id: node, nextMessageId, logFile } = this.#options;
    const { type } = body;
    const id = nextMessageId();
    let timer: NodeJS.Timeout | undefined;
    try {
      const answer = await new Promise<Body>((answered, failed) => {
        this.#question = { id, answered, failed };
        const late = `It did not answer ${type} within ${ANSWER_TIMEOUT_MS / 1000} s. Expected on standard output: {"src": "${node}", "dest": "${GREETER}", "body": {"type": "${type}_ok", "in_reply_to": ${id}}}. If it has printed that: does it flush what it prints?`;
        // A paused node cannot answer.
        timer = setInterval(() => this.#isPaused || failed(new Error(late)), ANSWER_TIMEOUT_MS);
        this.#process?.write(JSON.stringify({ id, src: GREETER, dest: node, body: { ...body, msg_id: id } }));
      });
      if (answer.type !== `${type}_ok`) {
        throw new Error(`Expected the answer "${type}_ok" to ${type}, but got ${JSON.stringify(answer)}.`);
      }
    } catch (error) {
      const { message } = error as Error;
      if (message === KILLED) return;
      await this.kill();
      throw new NodeStartError(`Node ${node} did not start. ${message}\n${logTail(logFile)}`);
    } finally {
      this.#question = undefined;
      clearInterval(timer);
    }
  }
}

const KILLED = 'killed';
