import { setTimeout as sleep } from 'node:timers/promises';
import type { Body } from '../../../api/message.js';
import { LineSplitter } from '../../../base/line-splitter.js';
import { NodeStartError } from '../../real/errors.js';
import type { NodeLog } from '../../real/node-log.js';
import { NodeProcess, type Reaper } from '../../real/process-group.js';
import type { SupervisedNode } from '../../real/supervisor.js';
import { exactBody, type NodeMessage, parseNodeMessage } from './node-message.js';
import type { Program } from './program.js';
import type { Topology } from './topologies.js';

/** How long a node may take to respond to `init` or `topology`. It may have to compile itself or start a JVM first. */
const SETUP_TIMEOUT_MS = 30_000;
/** How long other messages are buffered while a node has not acknowledged `init`, and so may not know its name. */
const MAX_BUFFER_MS = 1_000;
/** How long output is still read after a node has exited. A descendant outside its group may hold the pipe open. */
const DRAIN_MS = 1_000;
/** The client that sends `init` and `topology`. */
const SETUP_CLIENT = 'c0';

interface MaelstromNodeOptions {
  readonly id: string;
  readonly nodes: readonly string[];
  readonly program: Program;
  readonly topology: Topology | undefined;
  /** Receives the node's standard error. */
  readonly log: NodeLog;
  readonly reaper: Reaper;
  readonly nextMessageId: () => number;
  readonly onMessage: (message: NodeMessage) => void;
  /** Called with a description that follows the node's name. */
  readonly onProtocolViolation: (description: string) => void;
  /** Called when the process has exited and its output has been read, with a reason if it crashed after startup. */
  readonly onExit: (crashReason: string | undefined) => void;
}

/** The outcome of a setup request: a response, a description of the failure, or undefined if the node was killed. */
type SetupResult = Body | string | undefined;

/** A node whose program exchanges messages as lines on standard input and output. */
export class MaelstromNode implements SupervisedNode {
  readonly id: string;
  readonly #options: MaelstromNodeOptions;
  #process: NodeProcess | undefined;
  #closed: Promise<void> = Promise.resolve();
  /** The lines that are waiting for `init_ok`. */
  #buffered: string[] | undefined;
  #setup: { readonly id: number; readonly settle: (result: SetupResult) => void } | undefined;
  #isPaused = false;

  constructor(options: MaelstromNodeOptions) {
    this.id = options.id;
    this.#options = options;
  }

  get isRunning(): boolean {
    return this.#process !== undefined;
  }

  /**
   * Starts the process unless it is running, and sends `init`.
   * @throws NodeStartError, after which the process is gone
   */
  async start(): Promise<void> {
    if (this.#process) return;
    const { id, nodes, program, log, reaper } = this.#options;
    // This note differs from `started` because the node's log lines have no timestamps to align.
    log.note('launched');
    const argv = [program.file, ...program.arguments];
    this.#process = new NodeProcess(argv, { stdio: ['pipe', 'pipe', log.descriptor] }, log, reaper);
    this.#closed = this.#readUntilExit(this.#process);
    this.#buffered = [];
    this.#isPaused = false;
    const timer = setTimeout(() => this.#flush(), MAX_BUFFER_MS);
    await this.#setUp({ type: 'init', node_id: id, node_ids: nodes }).finally(() => clearTimeout(timer));
    this.#flush();
  }

  /**
   * Sends `topology` if the workload has one.
   * @throws NodeStartError if the node does not acknowledge it
   */
  async sendTopology(): Promise<void> {
    const { topology } = this.#options;
    if (topology && this.#process) await this.#setUp({ type: 'topology', topology });
  }

  /** Sends a line, and returns whether the node is running. */
  send(line: string): boolean {
    if (this.#buffered) this.#buffered.push(line);
    else this.#write(line);
    return this.isRunning;
  }

  async kill(): Promise<void> {
    this.#process?.kill();
    await this.#closed;
  }

  /** The protocol has no graceful shutdown. */
  shutDown(): Promise<void> {
    return this.kill();
  }

  pause(): void {
    this.#isPaused = this.#process?.pause() ?? false;
  }

  resume(): void {
    this.#isPaused = false;
    this.#process?.resume();
  }

  #write(line: string): void {
    const stdin = this.#process?.child.stdin;
    if (stdin?.writable) stdin.write(`${line}\n`);
  }

  #flush(): void {
    for (const line of this.#buffered ?? []) this.#write(line);
    this.#buffered = undefined;
  }

  async #readUntilExit(process: NodeProcess): Promise<void> {
    const { stdout } = process.child;
    const lines = new LineSplitter((line) => this.#receive(line));
    stdout?.on('data', (chunk: Buffer) => lines.add(chunk));
    const drained = new Promise((resolve) => process.child.once('close', resolve));
    const { description } = await process.exited;
    await Promise.race([drained, sleep(DRAIN_MS, undefined, { ref: false })]);
    stdout?.destroy();
    // A kill may have truncated the last line.
    if (!process.wasKilled) lines.end();
    this.#process = undefined;
    // `start` reports a failure during setup, so that is not a crash.
    const hasCrashed = !process.wasKilled && !this.#setup;
    this.#setup?.settle(process.wasKilled ? undefined : `It ${description}.`);
    this.#options.onExit(hasCrashed ? `its program ${description}${this.#lastError()}` : undefined);
  }

  #receive(line: string): void {
    if (line.trim() === '') return;
    const message = parseNodeMessage(this.id, line);
    if (typeof message === 'string') return this.#options.onProtocolViolation(message);
    const setup = this.#setup;
    if (setup && message.to === SETUP_CLIENT && message.body.in_reply_to === setup.id)
      setup.settle(exactBody(message));
    else this.#options.onMessage(message);
  }

  /** Quotes the last log line that looks like an error, or else the last line, as the end of a sentence. */
  #lastError(): string {
    const trimmed = this.#options.log.lastLines().map((line) => line.trim());
    const lines = trimmed.filter((line) => line !== '' && !line.startsWith('--- '));
    const line = lines.findLast((text) => /error|panic|exception|fatal/i.test(text)) ?? lines.at(-1);
    return line === undefined ? '' : `; its log ends with “${line.slice(0, 200)}”`;
  }

  /** Sends a setup request and waits for the acknowledgment. It bypasses the network, so faults cannot drop it. */
  async #setUp(body: Body): Promise<void> {
    const { type } = body;
    const id = this.#options.nextMessageId();
    let timer: NodeJS.Timeout | undefined;
    const result = await new Promise<SetupResult>((settle) => {
      this.#setup = { id, settle };
      const timeout = `It did not respond to ${type} within ${SETUP_TIMEOUT_MS / 1000} s. Expected on standard output: {"src": "${this.id}", "dest": "${SETUP_CLIENT}", "body": {"type": "${type}_ok", "in_reply_to": ${id}}}. If it prints that, make sure that it flushes its output.`;
      // A paused node gets more time.
      timer = setInterval(() => this.#isPaused || settle(timeout), SETUP_TIMEOUT_MS);
      this.#write(JSON.stringify({ id, src: SETUP_CLIENT, dest: this.id, body: { ...body, msg_id: id } }));
    });
    clearInterval(timer);
    this.#setup = undefined;
    if (result === undefined || (typeof result !== 'string' && result.type === `${type}_ok`)) return;
    await this.kill();
    const reason =
      typeof result === 'string'
        ? result
        : `Expected the response "${type}_ok" to ${type}, but got ${JSON.stringify(result)}.`;
    throw new NodeStartError(`Node ${this.id} did not start. ${reason}\n${this.#options.log.tail()}`);
  }
}
