import {
  type AppliedWrite,
  type Host,
  type Metrics,
  type Replica,
  ReplicaError,
  type StartReplica,
} from '../../api/host.js';
import type { Body } from '../../api/message.js';

/** A correct call of each function of the host, for error messages. */
const rightCalls = {
  after: 'host.after(100, () => { … })',
  send: "host.send('n2', { type: 'store', key: 'k1', value: 1 })",
  log: "host.log('a line of text')",
  record: "host.record({ key: 'k1', version: [1, 'n1'], value: 1, holds: 1 })",
  probe: "host.probe('a-rare-state')",
  metrics: 'host.metrics({ position: 17 })',
  'disk.read': "host.disk.read('log')",
  'disk.append': "host.disk.append('log', 'text')",
  'disk.truncate': "host.disk.truncate('log', 10)",
  'disk.sync': "host.disk.sync('log', () => { … })",
} as const;

/**
 * Wraps the `start` function of a replica, so that a wrong call of the host fails at once and not later elsewhere.
 * @param target name of the target, for the error message, if it is known
 * @returns a start that throws a ReplicaError if `start` returns no replica; its host throws one for a wrong call, with
 * a correct example
 */
export function checkedStart(start: StartReplica, target?: string): StartReplica {
  const who = target === undefined ? 'The replica' : `A replica of the target ${target}`;
  const refuse = (call: keyof typeof rightCalls, why: string): never => {
    throw new ReplicaError(`${who} called host.${call} wrongly: ${why}. A right call: ${rightCalls[call]}.`);
  };
  return (host, options) => {
    const replica = start(checkedHost(host, refuse), options) as Replica | undefined;
    if (typeof replica?.receive === 'function') return replica;
    throw new ReplicaError(
      `${who} has no function "receive": \`start\` returned ${shown(replica)}. A right answer: return { receive(from, body) { … } }.`,
    );
  };
}

type Refuse = (call: keyof typeof rightCalls, why: string) => never;

function checkedHost(host: Host, refuse: Refuse): Host {
  const { disk } = host;
  const text = (call: keyof typeof rightCalls, name: string, given: unknown): void => {
    if (typeof given !== 'string') refuse(call, `${name} must be a text, but is ${shown(given)}`);
  };
  const callback = (call: keyof typeof rightCalls, name: string, given: unknown): void => {
    if (typeof given !== 'function') refuse(call, `${name} must be a function, but is ${shown(given)}`);
  };
  return {
    // Each field is named, so that all hosts have one shape, which V8 calls faster.
    id: host.id,
    nodes: host.nodes,
    clock: host.clock,
    random: host.random.bind(host),
    after(delayMs, action) {
      if (typeof delayMs !== 'number' || !Number.isFinite(delayMs)) {
        refuse('after', `the delay must be a number of milliseconds, but is ${shown(delayMs)}`);
      }
      callback('after', 'the action', action);
      return host.after(delayMs, action);
    },
    send(to, body) {
      text('send', 'the receiver', to);
      if (typeof (body as Body | null | undefined)?.type !== 'string') {
        refuse('send', `the message must be an object with a \`type\`, but is ${shown(body)}`);
      }
      host.send(to, body);
    },
    log(line) {
      text('log', 'the line', line);
      host.log(line);
    },
    disk: {
      read(file) {
        text('disk.read', 'the file', file);
        return disk.read(file);
      },
      append(file, added) {
        text('disk.append', 'the file', file);
        text('disk.append', 'what is added', added);
        disk.append(file, added);
      },
      truncate(file, length) {
        text('disk.truncate', 'the file', file);
        if (!Number.isSafeInteger(length) || length < 0) {
          refuse('disk.truncate', `the length must be a whole number from 0, but is ${shown(length)}`);
        }
        disk.truncate(file, length);
      },
      sync(file, done, failed) {
        text('disk.sync', 'the file', file);
        callback('disk.sync', 'what follows', done);
        if (failed !== undefined) callback('disk.sync', 'what follows a failure', failed);
        disk.sync(file, done, failed);
      },
      // Only the log of records calls these.
      ...(disk.appendLine && { appendLine: disk.appendLine.bind(disk) }),
      ...(disk.lines && { lines: disk.lines.bind(disk) }),
    },
    ...(host.record && {
      record(arrival) {
        const why = whyNoArrival(arrival);
        if (why !== undefined) refuse('record', why);
        host.record?.(arrival);
      },
    }),
    ...(host.probe && {
      probe(name) {
        text('probe', 'the name', name);
        host.probe?.(name);
      },
    }),
    ...(host.metrics && {
      metrics(metrics) {
        const why = whyNoMetrics(metrics);
        if (why !== undefined) refuse('metrics', why);
        host.metrics?.(metrics);
      },
    }),
  };
}

function whyNoArrival(arrival: AppliedWrite | null | undefined): string | undefined {
  if (typeof arrival !== 'object' || arrival === null) return `expected an object, got ${shown(arrival)}`;
  const { key, version, value, holds } = arrival;
  if (typeof key !== 'string') return `\`key\` must be a text, but is ${shown(key)}`;
  const isVersion =
    Array.isArray(version) &&
    version.length > 0 &&
    version.every((part) => typeof part === 'string' || Number.isFinite(part));
  if (!isVersion) return `\`version\` must be a list of numbers and texts, but is ${shown(version)}`;
  if (value === undefined) return '`value`, which the write wrote, is missing';
  return holds === undefined
    ? '`holds`, the value that the replica shows from now on, is missing'
    : undefined;
}

function whyNoMetrics(metrics: Metrics | null | undefined): string | undefined {
  if (typeof metrics !== 'object' || metrics === null || Array.isArray(metrics)) {
    return `expected an object of figures, got ${shown(metrics)}`;
  }
  for (const name in metrics) {
    const figure = metrics[name];
    if (figure !== null && typeof figure !== 'number') {
      return `\`${name}\` must be a number or null, but is ${shown(figure)}`;
    }
  }
  return undefined;
}

function shown(value: unknown): string {
  if (typeof value === 'function') return 'a function';
  try {
    const text = JSON.stringify(value) ?? String(value);
    return text.length > 100 ? `${text.slice(0, 100)}…` : text;
  } catch {
    return `of the type ${typeof value}`;
  }
}
