import { type History, observationOf, type Operation, type Rule, type Value } from 'splitbrain';

/** In the workload `question-answer` a client reads an answer but not the question that it answers. */
export const answerFirst: Rule = {
  ...observationOf('an answer is heard without its question', (history) =>
    heard(history)
      .filter(isWithoutQuestion)
      .flatMap(({ answered, listened }) => [answered, ...listened]),
  ),
  checked: (history) => heard(history).length,
};

/** An answer that a client has read, and what the client read of the question, together with it or afterwards. */
interface Heard {
  /** The write of the question that was answered. */
  readonly answered: Operation;
  /** The write of the question that the client read; undefined where it read none. */
  readonly question: Operation | undefined;
  /** The client's reads of answer and question. */
  readonly listened: readonly Operation[];
}

/** Returns whether the client read no question, or an older one. */
function isWithoutQuestion({ answered, question }: Heard): boolean {
  return question === undefined || question.completedIndex < answered.index;
}

function heard({ operations }: History): Heard[] {
  const writes = new Map<string, Operation>();
  /** The question that each answer answers, by the index of the answer's write. */
  const answered = new Map<number, Operation>();
  const before = new Map<number, Operation>();
  const found: Heard[] = [];
  const name = (key: string, value: Value | undefined): string => JSON.stringify([key, value]);
  const hear = (
    answer: string,
    said: Value | undefined,
    question: string,
    asked: Value | undefined,
    listened: readonly Operation[],
  ): void => {
    const write = writes.get(name(answer, said));
    const which = write && answered.get(write.index);
    if (which) found.push({ answered: which, question: writes.get(name(question, asked)), listened });
  };
  // All writes first, because a read may return a write that began after it.
  for (const operation of operations) {
    if (operation.f === 'write') writes.set(name(operation.key ?? '', operation.input), operation);
  }
  for (const operation of operations) {
    const { process, f, key = '', output, type } = operation;
    const previous = before.get(process);
    before.set(process, operation);
    if (f === 'write') {
      const asked = questionOf(key);
      if (asked === undefined || previous?.f !== 'read' || previous.key !== asked) continue;
      const question = writes.get(name(asked, previous.output));
      if (question) answered.set(operation.index, question);
    } else if (f === 'multi-read' && type === 'ok') {
      const values = output as Readonly<Record<string, Value>>;
      for (const [answer, said] of Object.entries(values)) {
        const question = questionOf(answer);
        if (question !== undefined) hear(answer, said, question, values[question], [operation]);
      }
    } else if (f === 'read' && type === 'ok' && previous?.f === 'read' && previous.type === 'ok') {
      const answer = previous.key ?? '';
      if (key === questionOf(answer)) hear(answer, previous.output, key, output, [previous, operation]);
    }
  }
  return found;
}

const questionOf = (key: string): string | undefined =>
  key.endsWith('/answer') ? key.replace(/answer$/, 'question') : undefined;
