// Clients that send the same requests as Maelstrom's own (its doc/workloads.md and doc/protocol.md), and validate the
// responses. A malformed response is a protocol violation, and leaves the operation indeterminate.

import {
  type Body,
  type Client,
  type ClientSession,
  type Completion,
  ErrorCode,
  formatJson,
  isError,
  MALFORMED_RESPONSE,
  type PlannedOperation,
  type SendRequest,
  type Value,
} from 'splitbrain';

/** Maelstrom's definite errors. Timeout (0), crash (13) and all custom codes are indefinite. */
const definiteCodes: ReadonlySet<number> = new Set(
  Object.values(ErrorCode).filter((code) => code !== ErrorCode.timeout && code !== ErrorCode.crash),
);

const isObject = (value: unknown): value is object =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
const isMessage = (value: unknown): boolean =>
  Array.isArray(value) && value.length === 2 && Number.isInteger(value[0]);

/** The types of response fields, by their names in error messages. */
const fieldTypes = {
  'any value': (value: unknown) => value !== undefined,
  integer: (value: unknown) => Number.isInteger(value) || typeof value === 'bigint',
  array: Array.isArray,
  object: isObject,
  'messages by key': (value: unknown) =>
    isObject(value) &&
    Object.values(value).every((messages) => Array.isArray(messages) && messages.every(isMessage)),
};

/** The name and type of the field that contains a response's result. */
type ResultField = readonly [name: string, type: keyof typeof fieldTypes];

const MAX_EXCERPT_LENGTH = 120;

function excerpt({ in_reply_to: _, ...body }: Body): string {
  const text = formatJson(body);
  return text.length > MAX_EXCERPT_LENGTH ? `${text.slice(0, MAX_EXCERPT_LENGTH)}…` : text;
}

/** Describes what is wrong with a response, as a clause whose subject is the node. Returns undefined if it is valid. */
function violationIn(request: Body, response: Body, field: ResultField | undefined): string | undefined {
  const type = `${request.type}_ok`;
  if (response.type === type && (!field || fieldTypes[field[1]](response[field[0]]))) return undefined;
  const expected = [
    `"type": "${type}"`,
    ...(field ? [`"${field[0]}": ${field[1]}`] : []),
    `"in_reply_to": ${request.msg_id ?? 'its msg_id'}`,
  ];
  return `responded to ${excerpt(request)} with ${excerpt(response)}. Expected {${expected.join(', ')}}.`;
}

/** Sends a request and passes its result to `onResult`. Any failure completes the operation instead. */
type Rpc = (request: Body, field: ResultField | undefined, onResult: (result: Value) => void) => void;
type Done = (completion: Completion) => void;

function rpcFor({ node, value }: PlannedOperation, send: SendRequest, done: Done): Rpc {
  return (request, field, onResult) =>
    send(node, request, (response) => {
      if (response.kind !== 'reply')
        return done({
          type: response.kind === 'refused' ? 'fail' : 'info',
          value,
          error: { kind: response.kind },
        });
      const { body } = response;
      if (isError(body)) {
        const error = {
          kind: `error-${body.code}`,
          ...(typeof body.text === 'string' && { text: body.text }),
        };
        return done({ type: definiteCodes.has(body.code) ? 'fail' : 'info', value, error });
      }
      const text = violationIn(request, body, field);
      if (text !== undefined) return done({ type: 'info', value, error: { kind: MALFORMED_RESPONSE, text } });
      return onResult(field ? (body[field[0]] as Value) : value);
    });
}

/** Histories call Maelstrom's key 4 `k4`. Returns the digits of such a key, and any other key unchanged. */
const wireKey = (key: string): string => /^k(\d+)$/.exec(key)?.[1] ?? key;
const keyOf = ({ key = '' }: PlannedOperation): string | number =>
  wireKey(key) === key ? key : Number(wireKey(key));

/** The request of an operation. Its `type` is the operation's name. */
interface RequestSpec {
  readonly fields?: (operation: PlannedOperation) => Readonly<Record<string, Value>>;
  /** Default: the operation's result is its argument. */
  readonly result?: ResultField;
}

type RequestSpecs = Readonly<Record<string, RequestSpec>>;

const linKv: RequestSpecs = {
  read: { fields: (operation) => ({ key: keyOf(operation) }), result: ['value', 'any value'] },
  write: { fields: (operation) => ({ key: keyOf(operation), value: operation.value }) },
  cas: {
    fields(operation) {
      const [from, to] = operation.value as readonly [Value, Value];
      return { key: keyOf(operation), from, to };
    },
  },
};
const counter: RequestSpecs = {
  add: { fields: ({ value }) => ({ delta: value }) },
  read: { result: ['value', 'integer'] },
};
const txn: RequestSpecs = { txn: { fields: ({ value }) => ({ txn: value }), result: ['txn', 'array'] } };

/** Workloads that are not listed here use the requests of lin-kv. */
const specsByWorkload: Readonly<Record<string, RequestSpecs>> = {
  'lin-kv': linKv,
  echo: { echo: { fields: ({ value }) => ({ echo: value }), result: ['echo', 'any value'] } },
  'unique-ids': { generate: { result: ['id', 'any value'] } },
  broadcast: {
    broadcast: { fields: ({ value }) => ({ message: value }) },
    read: { result: ['messages', 'array'] },
  },
  'g-set': { add: { fields: ({ value }) => ({ element: value }) }, read: { result: ['value', 'array'] } },
  'g-counter': counter,
  'pn-counter': counter,
  'txn-list-append': txn,
  'txn-rw-register': txn,
};

/** All operations that the clients support. */
export const operations: readonly string[] = [
  ...new Set(Object.values(specsByWorkload).flatMap((specs) => Object.keys(specs))),
  'send',
  'poll',
];

/** Creates the client for a workload. */
export function connect({ workload = '' }: Pick<ClientSession, 'workload'>): Client {
  if (workload === 'kafka') return kafkaClient();
  const specs = specsByWorkload[workload] ?? linKv;
  return {
    invoke(operation, send, done) {
      const spec = specs[operation.f];
      if (!spec) throw new Error(`Workload ${workload} has no operation ${operation.f}.`);
      const onFailure: Done = (failure) => {
        const isMissingKey =
          spec === linKv['read'] && failure.error?.kind === `error-${ErrorCode.keyDoesNotExist}`;
        done(isMissingKey ? { type: 'ok', value: null } : failure);
      };
      const request = { type: operation.f, ...spec.fields?.(operation) };
      rpcFor(operation, send, onFailure)(request, spec.result, (value) => done({ type: 'ok', value }));
    },
  };
}

type Message = readonly [offset: number, message: Value];
/** The result of polling one log. */
type Polled = { readonly from: number; readonly messages: readonly Message[] };

const lastOffset = ({ from, messages }: Polled): number =>
  messages.reduce((max, [offset]) => Math.max(max, offset), from - 1);

/**
 * Creates a client for the kafka workload. It polls each log from its own position, which starts at the committed offset,
 * and commits what it has polled. A final poll, whose key is the log, ignores committed offsets and commits nothing.
 */
export function kafkaClient(): Client {
  const positions = new Map<string, number>();

  function loadPositions(rpc: Rpc, keys: readonly string[], then: () => void): void {
    const unknown = keys.filter((key) => !positions.has(key));
    if (unknown.length === 0) return then();
    return rpc(
      { type: 'list_committed_offsets', keys: unknown.map(wireKey) },
      ['offsets', 'object'],
      (offsets) => {
        for (const key of unknown)
          positions.set(key, Number((offsets as Record<string, Value>)[wireKey(key)] ?? 0));
        then();
      },
    );
  }

  function poll(rpc: Rpc, keys: readonly string[], then: (logs: readonly [string, Polled][]) => void): void {
    const offsets = Object.fromEntries(keys.map((key) => [wireKey(key), positions.get(key) ?? 0]));
    rpc({ type: 'poll', offsets }, ['msgs', 'messages by key'], (msgs) => {
      const logs = keys.map((key): [string, Polled] => {
        // A log that is missing from the response has no new messages.
        const messages = (msgs as Readonly<Record<string, readonly Message[]>>)[wireKey(key)] ?? [];
        return [key, { from: offsets[wireKey(key)] as number, messages }];
      });
      for (const [key, log] of logs) positions.set(key, lastOffset(log) + 1);
      then(logs);
    });
  }

  function commit(rpc: Rpc, logs: readonly [string, Polled][], then: () => void): void {
    const advanced = logs.filter(([, { messages }]) => messages.length > 0);
    if (advanced.length === 0) return then();
    const offsets = Object.fromEntries(advanced.map(([key, log]) => [wireKey(key), lastOffset(log)]));
    return rpc({ type: 'commit_offsets', offsets }, undefined, then);
  }

  return {
    invoke(operation, send, done) {
      const { f, key, value } = operation;
      const rpc = rpcFor(operation, send, done);
      const succeed = (result: Value): void => done({ type: 'ok', value: result });
      if (f === 'send')
        return rpc({ type: 'send', key: wireKey(key as string), msg: value }, ['offset', 'integer'], succeed);
      if (key !== undefined) return poll(rpc, [key], (logs) => succeed(Object.fromEntries(logs)));
      const keys = value as readonly string[];
      return loadPositions(rpc, keys, () =>
        poll(rpc, keys, (logs) => commit(rpc, logs, () => succeed(Object.fromEntries(logs)))),
      );
    },
  };
}
