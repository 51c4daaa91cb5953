import { z, type ZodType } from 'zod';
import type { Value } from '../history/event.js';
import type { Guarantee } from './checker.js';
import { operationsOf } from './client-functions.js';
import { functionClient } from './function-client.js';
import type { Host, Replica } from './host.js';
import { plainClient } from './plain-client.js';
import type { Client, Session, Target } from './target.js';
import type { Claim } from './verdict.js';

/**
 * Definition of a system under test. It needs a name, and either a replica or `nodes` of another kind; all else is
 * optional.
 */
export interface TargetDefinition<
  Options extends Record<string, Value> = Record<string, Value>,
> extends Partial<Omit<Target<Options>, 'name' | 'start' | 'connect' | 'options' | 'claims'>> {
  /** Name on the command line, in plans and in reports. */
  readonly name: string;
  /**
   * Starts a replica on a host, and recovers what its disk holds; called again after every crash. Absent if there are
   * `nodes`.
   */
  readonly start?: (host: Host, options: Options & { readonly bugs: readonly string[] }) => Replica;
  /**
   * Makes the client of one process. Default: each operation becomes a request `{ type, key, value }` to its node, and
   * the answer's `value` is its result.
   */
  readonly connect?: (session: Session) => Client;
  /**
   * Schema of the target's options, with defaults and descriptions, or a function that makes one for a number of nodes.
   * Default: no options.
   */
  readonly options?: ZodType<Options> | ((nodeCount: number) => ZodType<Options>);
  /** Guarantees that the target promises, or a function of its options and the number of nodes. Default: none. */
  readonly claims?:
    | readonly Guarantee[]
    | ((options: Options, nodeCount: number, workload?: string) => readonly Claim[]);
}

/** Thrown when a target's replica is not what it must be; the message shows a right one. */
export class TargetError extends Error {
  override readonly name = 'TargetError';
}

/** Starts a replica, and sees that it is one. */
function checkedStart(name: string, start: NonNullable<Target['start']>): NonNullable<Target['start']> {
  return (host, options) => {
    const replica = start(host, options) as Replica | undefined;
    if (typeof replica?.receive === 'function') return replica;
    throw new TargetError(
      `The function start of the target ${name} must return a replica, at once: start(host) { return { receive(from, body) { … } }; }.`,
    );
  };
}

/**
 * Makes a system under test: `export default defineTarget({ name: 'kv', start, promises: ['linearizability'] })`.
 * @throws TypeError when it has no name or no replica
 */
export function defineTarget<Options extends Record<string, Value> = Record<string, Value>>(
  definition: TargetDefinition<Options>,
): Target<Options> {
  const { name, start, client, options, claims = [] } = definition;
  const { connect = client ? functionClient : plainClient } = definition;
  if (typeof name !== 'string' || (typeof start !== 'function' && definition.nodes === undefined)) {
    throw new TypeError(
      'A target needs a name and a function that starts a replica: defineTarget({ name: "kv", start(host) { … } }).',
    );
  }
  const schema = options ?? (z.strictObject({}) as unknown as ZodType<Options>);
  return {
    summary: '',
    operations: client && !definition.operations ? operationsOf(client) : ['read', 'write'],
    bugs: [],
    adminCommands: definition.nodes?.orders ?? [],
    ...(definition as Omit<typeof definition, 'start'>),
    ...(start && { start: checkedStart(name, start as unknown as NonNullable<Target['start']>) }),
    connect,
    options: typeof schema === 'function' ? schema : () => schema,
    claims:
      typeof claims === 'function'
        ? claims
        : () => claims.map((guarantee) => ({ guarantee, because: `${name} promises it` })),
  };
}
