// The entry point of the CLI process. The commands are in `cli/commands`; start reading at `program.ts` there.

import { reportError, runCommand } from './cli/commands/program.js';
import { ExitCode } from './cli/exit-code.js';
import { guardOutput } from './cli/guard-output.js';
import { abortWork } from './cli/interrupt.js';

/** How long the process may stay alive after its command has finished, in milliseconds. */
const LINGER_MS = 2_000;

guardOutput(process.stdout);
guardOutput(process.stderr);

let hasCrashed = false;

async function crash(error: NodeJS.ErrnoException): Promise<never> {
  // Reporting loads code, which fails if the installation has been replaced.
  const exitCode = await reportError(error).catch(() => {
    process.stderr.write(`error: ${String(error)}\n`);
    return ExitCode.crash;
  });
  if (['ECONNREFUSED', 'ECONNRESET'].includes(error?.code ?? '')) {
    process.stderr.write(
      "Faults break connections. Give each connection of the target's client an 'error' listener.\n",
    );
  }
  await abortWork(error).catch(() => {});
  process.exit(exitCode);
}

// By default Node would exit with 1, which here means FAIL. Later errors must not cut the cleanup short.
process.on('uncaughtException', (error) => {
  if (!hasCrashed) void crash(error);
  hasCrashed = true;
});

// A reader such as `head` may close the pipe early, and a closed terminal raises EIO. The work continues regardless,
// so that the exit code is still correct.
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  if (error.code !== 'EPIPE' && error.code !== 'EIO') throw error;
});
// Even if an error cannot be printed, the exit code reports it.
process.stderr.on('error', () => {});

// Node exits with 0 when the event loop is empty, even if the command is still awaiting something.
const onDeadlock = (): void => {
  process.stderr.write(
    'error: The command is waiting for a promise that can never settle, possibly in one of your modules.\n',
  );
  process.exitCode = ExitCode.crash;
};
process.once('beforeExit', onDeadlock);

void runCommand(process.argv.slice(2)).then((exitCode) => {
  process.off('beforeExit', onDeadlock);
  process.exitCode = exitCode;
  // Database drivers may leave timers behind that keep the process alive. Exit once slow readers have all the output.
  setInterval(() => {
    if (process.stdout.writableLength + process.stderr.writableLength === 0) process.exit();
  }, LINGER_MS).unref();
});
