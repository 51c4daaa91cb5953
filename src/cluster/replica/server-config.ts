import { type Address, parseAddress } from '../../base/address.js';
import { isRecord } from '../../base/collections.js';

/** The configuration of a replica server. */
export interface ServerConfig {
  /** This node's name, which is one of `nodes`. */
  readonly id: string;
  /** The addresses of all nodes, including this one, in cluster order. */
  readonly nodes: ReadonlyMap<string, Address>;
  /** The address to listen on. Default: this node's address in `nodes`. */
  readonly listen: Address;
  /** The directory for the replica's files, which is created if necessary. */
  readonly dataDir: string;
  /** The path or file URL of the compiled module that exports `start`, relative to the configuration file. */
  readonly module: string;
  /** Options that are passed to the replica unchanged. */
  readonly options: Record<string, unknown>;
}

const fields = ['id', 'nodes', 'listen', 'dataDir', 'module', 'options'];

/** An invalid server configuration. */
export class ConfigError extends Error {
  override readonly name = 'ConfigError';
}

/**
 * Parses a server's configuration. It does not use zod, because containers have no node_modules.
 * @throws ConfigError naming the field, the expected value and the actual one
 */
export function parseServerConfig(json: string): ServerConfig {
  let parsed: unknown;
  try {
    parsed = JSON.parse(json);
  } catch (error) {
    throw new ConfigError(`The configuration is not JSON: ${(error as Error).message}`);
  }
  if (!isRecord(parsed)) {
    throw new ConfigError(`The configuration must be an object; got ${describe(parsed)}.`);
  }
  const record = parsed;
  const unknown = Object.keys(record).filter((name) => !fields.includes(name));
  if (unknown.length > 0) {
    throw new ConfigError(
      `The configuration has unknown fields: ${unknown.join(', ')}. Known: ${fields.join(', ')}.`,
    );
  }

  const text = (name: string): string => {
    const value = record[name];
    if (typeof value === 'string' && value !== '') return value;
    throw new ConfigError(`"${name}" must be a nonempty string; got ${describe(value)}.`);
  };
  const address = (name: string, value: unknown): Address => {
    if (typeof value !== 'string') {
      throw new ConfigError(`"${name}" must be an address such as "127.0.0.1:7000"; got ${describe(value)}.`);
    }
    try {
      return parseAddress(value);
    } catch (error) {
      throw new ConfigError(`"${name}": ${(error as Error).message}`);
    }
  };

  const id = text('id');
  if (!isRecord(record['nodes'])) {
    throw new ConfigError(
      `"nodes" must be an object that maps names to addresses; got ${describe(record['nodes'])}.`,
    );
  }
  const nodes = new Map<string, Address>();
  for (const [name, value] of Object.entries(record['nodes']))
    nodes.set(name, address(`nodes.${name}`, value));
  const ownAddress = nodes.get(id);
  if (!ownAddress) {
    throw new ConfigError(`"id" is ${id}, which is not among the nodes: ${[...nodes.keys()].join(', ')}.`);
  }
  const options = record['options'] ?? {};
  if (!isRecord(options)) throw new ConfigError(`"options" must be an object; got ${describe(options)}.`);
  return {
    id,
    nodes,
    listen: record['listen'] === undefined ? ownAddress : address('listen', record['listen']),
    dataDir: text('dataDir'),
    module: text('module'),
    options,
  };
}

function describe(value: unknown): string {
  return value === undefined ? 'nothing' : JSON.stringify(value).slice(0, 80);
}
