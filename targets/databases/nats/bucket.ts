import type { Msg, NatsConnection } from '@nats-io/transport-node';
import { Refused, type Value } from 'splitbrain';

/** The stream behind the bucket that has all objects, and the beginning of its subjects. */
const STREAM = 'KV_objects';
const SUBJECTS = '$KV.objects.';

/** Code of the answer to a read of a key that does not exist. */
const NOT_FOUND = 404;

/** An answer of JetStream. */
interface Answer {
  readonly error?: { readonly code: number; readonly description: string };
}

/**
 * Sends a request and returns the answer.
 * @param timeout maximum milliseconds until then; by default the driver waits longer than clients do
 */
const request = (driver: NatsConnection, subject: string, payload = '', timeout = 10_000): Promise<Msg> =>
  driver.request(subject, payload, { timeout });

/** Throws an answer's error, if it has one. */
function check({ error }: Answer): void {
  if (error) throw new Error(`${error.code}: ${error.description}`);
}

/**
 * Writes an object.
 * @throws Refused if nobody was there to take the write
 */
export async function put(driver: NatsConnection, key: string, value: Value): Promise<void> {
  const { RequestError } = await import('@nats-io/transport-node');
  let answer: Msg;
  try {
    answer = await request(driver, SUBJECTS + key, JSON.stringify(value));
  } catch (error) {
    if (!(error instanceof RequestError && error.isNoResponders())) throw error;
    throw new Refused('There is no leader', { cause: error });
  }
  // After an error nobody knows: the leader may have told the replicas before.
  check(answer.json());
}

/** Returns an object's value, as some replica has it. */
export async function getDirectly(driver: NatsConnection, key: string): Promise<Value> {
  const answer = await request(driver, `$JS.API.DIRECT.GET.${STREAM}.${SUBJECTS}${key}`);
  return answer.headers?.code === NOT_FOUND ? null : answer.json();
}

/** Returns an object's value, as the leader has it. */
export async function getFromLeader(driver: NatsConnection, key: string): Promise<Value> {
  const wanted = JSON.stringify({ last_by_subj: SUBJECTS + key });
  const answer = (await request(driver, `$JS.API.STREAM.MSG.GET.${STREAM}`, wanted)).json<
    Answer & { readonly message: { readonly data: string } }
  >();
  if (answer.error?.code === NOT_FOUND) return null;
  check(answer);
  return JSON.parse(Buffer.from(answer.message.data, 'base64').toString()) as Value;
}

/** State of a stream's replicas, as its leader tells it. */
interface Cluster {
  readonly leader?: string;
  readonly replicas?: readonly { readonly current: boolean; readonly offline?: boolean }[];
}

/** Milliseconds until a request is repeated to which nobody answers because there is no leader yet. */
const LEADER_WITHIN_MS = 500;

/**
 * Makes the bucket, unless it is there, and returns whether all of its replicas have what the leader has.
 * @param allowDirect whether all replicas answer reads
 */
export async function isReplicated(
  driver: NatsConnection,
  replicas: number,
  allowDirect: boolean,
): Promise<boolean> {
  // As drivers make key-value buckets (ADR-8).
  const configuration = JSON.stringify({
    ...{ name: STREAM, subjects: [`${SUBJECTS}>`], num_replicas: replicas, allow_direct: allowDirect },
    ...{ max_msgs_per_subject: 1, discard: 'new', rollup_hdrs: true, deny_delete: true },
  });
  const ask = async (what: string, payload?: string): Promise<Answer & { readonly cluster?: Cluster }> =>
    (await request(driver, `$JS.API.STREAM.${what}.${STREAM}`, payload, LEADER_WITHIN_MS)).json();
  let found = await ask('INFO');
  if (found.error?.code === NOT_FOUND) found = await ask('CREATE', configuration);
  check(found);
  const { leader, replicas: others = [] } = found.cluster ?? {};
  return (
    leader !== undefined &&
    others.length === replicas - 1 &&
    others.every(({ current, offline }) => current && offline !== true)
  );
}
