// Connects to the Docker engine, and explains what to do if that fails.

import type Dockerode from 'dockerode';
import { withTimeout } from '../../../base/timeout.js';
import { DockerError } from '../../real/errors.js';
import { codeOf, engineMessage, type EngineWatch, statusOf, watchModem } from './engine-watch.js';

/** A connection to a Docker engine on which no request can hang forever. */
export type Engine = Dockerode & { readonly watch: EngineWatch };

const FIRST_RESPONSE_TIMEOUT_MS = 10_000;
const DEFAULT_SOCKET = '/var/run/docker.sock';
/** The valid forms of DOCKER_HOST: a socket, or a host with an optional port. */
const VALID_HOST = /^(unix:\/\/|npipe:\/\/|((tcp|https?|ssh):\/\/)?(\[[\da-f:]+\]|[\w.@-]+)(:\d+)?(\/|$))/i;
/** The engine must be local, because clients reach the containers over this machine's network. */
const LOCAL_HOSTS = [undefined, 'localhost', '127.0.0.1', '[::1]', '::1'];

const notAnEngine = (address: string): string =>
  `The server at ${address} is not a Docker engine. Point DOCKER_HOST to a local engine, or unset it to use ${DEFAULT_SOCKET}.`;

function explainFailure(error: unknown, address: string): string {
  const code = codeOf(error);
  if (code === 'EACCES' || code === 'EPERM') {
    return `This user has no access to the Docker engine at ${address}. Join the docker group (sudo usermod -aG docker "$USER", then log in again), or run Docker rootless and point DOCKER_HOST to its socket.`;
  }
  // Node's HTTP parser uses this prefix.
  if (code.startsWith('HPE_')) return notAnEngine(address);
  const cause = statusOf(error) === undefined ? code : engineMessage(error);
  const variable = process.env['DOCKER_HOST'] ? 'DOCKER_HOST, which is set to this address,' : 'DOCKER_HOST';
  return `No Docker engine responds at ${address} (${cause}). Install and start one (on Debian: apt-get install docker.io, then dockerd), or point ${variable} to a local engine.`;
}

function createClient(Docker: typeof Dockerode): Dockerode {
  const host = process.env['DOCKER_HOST'];
  try {
    if (!host || VALID_HOST.test(host)) return new Docker();
  } catch (error) {
    if (!host) throw new DockerError(`Cannot connect to Docker: ${codeOf(error)}.`);
  }
  throw new DockerError(
    `DOCKER_HOST is ${JSON.stringify(host)}, which is not the address of a Docker engine. Use the form unix://${DEFAULT_SOCKET} or tcp://127.0.0.1:2375, or unset it.`,
  );
}

async function versionOf(engine: Dockerode, address: string): Promise<Partial<Dockerode.DockerVersion>> {
  // The type declarations of `version` omit the signal, which all requests accept.
  const version = engine.version.bind(engine) as (options: object) => Promise<Dockerode.DockerVersion>;
  const message = `no response within ${FIRST_RESPONSE_TIMEOUT_MS / 1000} s`;
  try {
    return await withTimeout(FIRST_RESPONSE_TIMEOUT_MS, message, (abortSignal) => version({ abortSignal }));
  } catch (error) {
    throw new DockerError(explainFailure(error, address));
  }
}

/**
 * Connects to the engine at DOCKER_HOST, or to the default one.
 * @throws DockerError if there is none, if this user may not use it, or if it cannot run the nodes
 */
export async function openEngine(): Promise<Engine> {
  // Loading dockerode takes half a second, and most commands do not need it.
  const { default: Docker } = await import('dockerode');
  const engine = createClient(Docker);
  const modem = engine.modem as Dockerode['modem'] & {
    host?: string;
    port?: number;
    getSocketPath(): Promise<string>;
  };
  const address = modem.host === undefined ? await modem.getSocketPath() : `${modem.host}:${modem.port}`;
  if (!LOCAL_HOSTS.includes(modem.host)) {
    throw new DockerError(
      `The Docker engine at ${address} is on another machine, where clients could not reach the nodes. Run splitbrain there, or unset DOCKER_HOST. With Docker-in-Docker, run it in a container of that engine, with --network host and the engine's socket mounted.`,
    );
  }
  const { Os } = await versionOf(engine, address);
  if (typeof Os !== 'string') throw new DockerError(notAnEngine(address));
  if (Os !== 'linux') {
    throw new DockerError(
      `The Docker engine at ${address} runs ${Os} containers. Switch it to Linux containers.`,
    );
  }
  return Object.assign(engine, { watch: watchModem(modem, address) });
}
