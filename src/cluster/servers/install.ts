import { execa } from 'execa';
import { type ServerDefinition, toArgv } from '../../api/server.js';
import { ReplicaStartError } from '../processes/replica-process.js';

/** Installations that this process has begun, by definition. */
const installed = new WeakMap<ServerDefinition, Promise<void>>();

async function run(command: readonly string[], cwd: string): Promise<void> {
  const [program, ...words] = toArgv(command);
  const { failed, all, shortMessage } = await execa(program, words, {
    cwd,
    all: true,
    reject: false,
    stdin: 'ignore',
  });
  if (!failed) return;
  throw new ReplicaStartError(
    `The servers could not be installed. ${shortMessage}\n${all.slice(-4_000)}`,
    undefined,
  );
}

/**
 * Runs the command that installs a target's servers, once in each process.
 * @throws ReplicaStartError with the command's output if it fails
 */
export async function installOnce(definition: ServerDefinition, cwd: string): Promise<void> {
  if (!definition.install) return;
  let installation = installed.get(definition);
  if (!installation) installed.set(definition, (installation = run(definition.install, cwd)));
  await installation;
}
