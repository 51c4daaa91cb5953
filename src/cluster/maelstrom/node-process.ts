import { type ChildProcess, spawn } from 'node:child_process';
import { appendFileSync, closeSync, mkdirSync, openSync } from 'node:fs';
import { dirname } from 'node:path';
import { logNote } from '../log-note.js';
import type { Reaper } from '../processes/guardian.js';
import { signalGroup } from '../signal-group.js';
import type { Program } from './find-program.js';
import { LineSplitter } from './line-splitter.js';

/** Milliseconds after a node's end during which its last output is still read. */
const LAST_WORDS_MS = 1_000;

/** Options of a node's process. */
export interface NodeProcessOptions {
  readonly program: Program;
  /** File for the node's standard error. */
  readonly logFile: string;
  readonly reaper: Reaper;
  /** Returns the time in the run in milliseconds, for the controller's notes in the log. */
  readonly nowMs: () => number;
  /** Called with each line of the node's standard output. */
  readonly onLine: (line: string) => void;
  /**
   * Called when the process has ended and all its output was read. `how` describes the end; undefined if `kill` ended
   * it.
   */
  readonly onEnd: (how: string | undefined) => void;
}

/**
 * A node's program as a local process that receives messages on its standard input. It leads a process group, so that
 * its child processes are paused and killed with it.
 */
export class NodeProcess {
  readonly #options: NodeProcessOptions;
  readonly #child: ChildProcess;
  readonly #ended: Promise<void>;
  #isKilled = false;

  constructor(options: NodeProcessOptions) {
    this.#options = options;
    const { program, logFile, reaper, onLine, onEnd } = options;
    mkdirSync(dirname(logFile), { recursive: true });
    this.note('launched');
    // The node writes its log directly to the file, so that a long log delays no other node.
    const log = openSync(logFile, 'a');
    try {
      this.#child = spawn(program.file, program.arguments, { stdio: ['pipe', 'pipe', log], detached: true });
    } finally {
      closeSync(log);
    }
    const { pid, stdin, stdout } = this.#child;
    if (pid !== undefined) reaper.guard(-pid);
    const lines = new LineSplitter(onLine);
    stdout?.on('data', (chunk: Buffer) => lines.add(chunk));
    // A process that has ended reads no more.
    stdin?.on('error', () => {});
    let failure: Error | undefined;
    this.#child.on('error', (error) => (failure = error));
    this.#child.on('exit', () => {
      this.#signal('SIGKILL');
      // A child process that left the group may still hold the pipe open.
      setTimeout(() => stdout?.destroy(), LAST_WORDS_MS).unref();
    });
    this.#ended = new Promise((resolve) => {
      this.#child.on('close', (code, signal) => {
        if (pid !== undefined) reaper.release(-pid);
        // After a kill the last line may be cut off, and is no message.
        if (!this.#isKilled) lines.end();
        const how = failure?.message ?? (signal === null ? `with exit code ${code}` : `by ${signal}`);
        this.note(this.#isKilled ? 'killed' : `ended ${how}`);
        onEnd(this.#isKilled ? undefined : how);
        resolve();
      });
    });
  }

  /** Writes a line to the node's standard input, without waiting until the node reads it. */
  write(line: string): void {
    if (this.#child.stdin?.writable) this.#child.stdin.write(`${line}\n`);
  }

  /** Ends the process with kill -9, even while it is paused. Resolves when it is gone. */
  async kill(): Promise<void> {
    this.#isKilled = true;
    this.#signal('SIGKILL');
    await this.#ended;
  }

  pause(): void {
    if (this.#signal('SIGSTOP')) this.note('paused');
  }

  resume(): void {
    if (this.#signal('SIGCONT')) this.note('resumed');
  }

  /** Writes a line of the controller into the node's log. */
  note(what: string): void {
    const { logFile, nowMs } = this.#options;
    appendFileSync(logFile, logNote(what, nowMs()));
  }

  /** Sends a signal to the whole process group. Returns false if no process of it is left. */
  #signal(signal: NodeJS.Signals): boolean {
    return signalGroup(this.#child.pid, signal);
  }
}
