import type { Value } from 'splitbrain';
import { type Body, ErrorCode, type Host, interned } from 'splitbrain/replica';
import type { Answers } from './answers.js';
import type { SingleLeaderBug } from './bugs.js';
import { commands } from './commands.js';
import type { LeaderWork } from './leader-work.js';
import type { Seen } from './token.js';

/** Type of the answer to each command. */
const answerTypes = new Map(Object.keys(commands).map((type) => [type, interned(`${type}_ok`)]));

/** Handles clients' writes: the node accepts them while it leads, and otherwise names the leader. */
export class Writing {
  readonly #host: Host;
  readonly #bugs: ReadonlySet<SingleLeaderBug>;
  readonly #work: () => LeaderWork | undefined;
  readonly #answers: Answers;

  constructor(
    host: Host,
    bugs: ReadonlySet<SingleLeaderBug>,
    work: () => LeaderWork | undefined,
    answers: Answers,
  ) {
    this.#host = host;
    this.#bugs = bugs;
    this.#work = work;
    this.#answers = answers;
  }

  /** Carries out a write, and answers when its outcome is known. */
  receive(from: string, request: Body): void {
    const { type } = request;
    if (!answerTypes.has(type)) {
      const known = [...Object.keys(commands), 'read', 'multi-read', 'inspect', 'promote'].join(', ');
      const text = `unknown request ${type}; known: ${known}`;
      this.#answers.reply(from, request, { type: 'error', code: ErrorCode.notSupported, text });
      return;
    }
    const work = this.#work();
    if (!work) {
      this.#answers.refuse(from, request);
      return;
    }
    work.writes.append(
      { type, key: request['key'] as string, value: request['value'] as Value },
      { waits: request['waits'] !== false, after: request['after'] as Seen | undefined },
      (outcome) => {
        if (outcome === 'indefinite') {
          this.#host.probe?.('a write outlives its leader');
          const text = 'the node leads no more; the write may survive, or not';
          const code = this.#bugs.has('fail-when-deposed') ? ErrorCode.abort : ErrorCode.timeout;
          this.#answers.reply(from, request, { type: 'error', code, text });
        } else {
          const { result: value, position } = outcome;
          const wallMs = this.#host.clock.wall();
          this.#answers.reply(from, request, {
            type: answerTypes.get(type) as string,
            value,
            position,
            wallMs,
          });
        }
      },
    );
  }
}
