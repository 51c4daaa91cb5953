import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import Docker from 'dockerode';

/** The tests' connection to the engine. */
export const docker = new Docker();

/** A command that runs in a container. */
export interface RunningCommand {
  /** Resolves when it has printed its first line. */
  readonly started: Promise<void>;
  /** Writes to the command's standard input. */
  readonly write: (text: string) => void;
  /** Resolves with the output when the command has exited, or rejects if it failed. */
  readonly printed: Promise<string>;
}

/** Starts a command in a container. */
export async function runIn(container: string, command: readonly string[]): Promise<RunningCommand> {
  const exec = await docker
    .getContainer(container)
    .exec({ Cmd: [...command], AttachStdin: true, AttachStdout: true, AttachStderr: true });
  const stream = await exec.start({ hijack: true, stdin: true });
  const output = new PassThrough();
  docker.modem.demuxStream(stream, output, output);
  stream.on('end', () => output.end());
  const exited = async (): Promise<string> => {
    const printed = await text(output);
    const { ExitCode } = await exec.inspect();
    if (ExitCode !== 0) throw new Error(`${command.join(' ')} exited with ${ExitCode}: ${printed}`);
    return printed;
  };
  return {
    started: new Promise((resolve) => stream.once('data', () => resolve())),
    write: (line) => stream.write(line),
    printed: exited(),
  };
}

/** Runs a command in a container, and resolves with its output. */
export async function execIn(container: string, command: readonly string[]): Promise<string> {
  return (await runIn(container, command)).printed;
}

/** Returns the names of a run's containers, volumes and networks that exist in Docker. */
export async function inDocker(runId: string): Promise<string[]> {
  const filters = JSON.stringify({ label: [`splitbrain.run=${runId}`] });
  const containers = await docker.listContainers({ all: true, filters });
  const networks = await docker.listNetworks({ filters });
  const { Volumes } = await docker.listVolumes({ filters });
  return [
    ...containers.flatMap(({ Names }) => Names),
    ...networks.map(({ Name }) => Name),
    ...(Volumes ?? []).map(({ Name }) => `volume ${Name}`),
  ].sort();
}
