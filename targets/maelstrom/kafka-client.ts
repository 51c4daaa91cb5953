import type {
  Body,
  Client,
  Completion,
  PlannedOperation,
  RequestResult,
  SendRequest,
  Value,
} from 'splitbrain';
import { failureOf, type Fields } from './answers.js';
import { numberOfKey } from './requests.js';

type Message = readonly [offset: number, message: Value];

/** Messages of a log, from an offset on. */
type Polled = { readonly from: number; readonly messages: readonly Message[] };

/** Sends a request to the operation's node. If the answer is not valid, the operation ends. */
type Exchange = (request: Body, fields: Fields, then: (answer: Body) => void) => void;

type Done = (completion: Completion) => void;

/**
 * Makes a client of the workload `kafka`. It sends messages, and polls each log from where it stopped, or from the
 * committed offset if the log is new to it. It commits what it has polled. Final polls, which name one log, start at its
 * beginning and commit nothing.
 */
export function kafkaClient(): Client {
  const next = new Map<string, number>();
  return {
    invoke(operation, ask, done) {
      const { f, key, value } = operation;
      const exchange = exchangeWith(operation, ask, done);
      if (f === 'send') {
        const send = { type: 'send', key: numberOfKey(key as string), msg: value };
        exchange(send, { offset: 'whole number' }, ({ offset }) =>
          done({ type: 'ok', value: offset as number }),
        );
      } else if (key !== undefined) pollFinal(key, next, exchange, done);
      else pollNext(value as readonly string[], next, exchange, done);
    },
  };
}

function exchangeWith({ node, value }: PlannedOperation, ask: SendRequest, done: Done): Exchange {
  return (request, fields, then) =>
    ask(node, request, (answer: RequestResult) => {
      const failure = failureOf(request, fields, answer, value);
      if (failure || answer.kind !== 'reply') done(failure ?? { type: 'info', value });
      else then(answer.body);
    });
}

/** Polls logs from these offsets on. A log that is missing in the answer has no new messages. */
function poll(
  offsets: ReadonlyMap<string, number>,
  exchange: Exchange,
  then: (polled: ReadonlyMap<string, Polled>) => void,
): void {
  const asked = Object.fromEntries([...offsets].map(([key, from]) => [numberOfKey(key), from]));
  exchange({ type: 'poll', offsets: asked }, { msgs: 'messages by key' }, ({ msgs }) => {
    const got = msgs as Readonly<Record<string, readonly Message[]>>;
    then(new Map([...offsets].map(([key, from]) => [key, { from, messages: got[numberOfKey(key)] ?? [] }])));
  });
}

const highestIn = ({ from, messages }: Polled): number =>
  messages.reduce((most, [offset]) => Math.max(most, offset), from - 1);

function pollNext(keys: readonly string[], next: Map<string, number>, exchange: Exchange, done: Done): void {
  const pollKnown = (): void =>
    poll(new Map(keys.map((key) => [key, next.get(key) ?? 0])), exchange, (polled) => {
      const result: Completion = { type: 'ok', value: Object.fromEntries(polled) };
      const read = [...polled].filter(([, { messages }]) => messages.length > 0);
      for (const [key, one] of read) next.set(key, highestIn(one) + 1);
      const offsets = Object.fromEntries(read.map(([key, one]) => [numberOfKey(key), highestIn(one)]));
      if (read.length === 0) done(result);
      else exchange({ type: 'commit_offsets', offsets }, {}, () => done(result));
    });
  const strange = keys.filter((key) => !next.has(key));
  if (strange.length === 0) {
    pollKnown();
    return;
  }
  const request = { type: 'list_committed_offsets', keys: strange.map(numberOfKey) };
  exchange(request, { offsets: 'object' }, ({ offsets }) => {
    const committed = offsets as Readonly<Record<string, Value>>;
    for (const key of strange) next.set(key, Number(committed[numberOfKey(key)] ?? 0));
    pollKnown();
  });
}

function pollFinal(key: string, next: Map<string, number>, exchange: Exchange, done: Done): void {
  poll(new Map([[key, next.get(key) ?? 0]]), exchange, (polled) => {
    next.set(key, highestIn(polled.get(key) as Polled) + 1);
    done({ type: 'ok', value: Object.fromEntries(polled) });
  });
}
