import { ExitCode } from './exit-code.js';
import { guardOutput } from './guard-output.js';
import { runCommand, sayError } from './run-command.js';

/** Milliseconds for which a process may go on after its command has ended. */
const LINGER_MS = 2_000;

guardOutput(process.stdout);
guardOutput(process.stderr);

// Left alone, Node would end with 1, which here means "a promise was broken".
process.on('uncaughtException', (error) => {
  void sayError(error).then((exitCode) => process.exit(exitCode));
});

// A reader such as `head` may close the pipe early, and a closed terminal gives EIO. The work then continues, and the exit code stays right.
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  if (error.code !== 'EPIPE' && error.code !== 'EIO') throw error;
});
// If errors cannot be printed, the exit code still tells that there was one.
process.stderr.on('error', () => {});

// Node ends when nothing is left to do, with 0, even if the command still waits.
const neverEnds = (): void => {
  process.stderr.write(
    'error: The command waits for a promise that can never be settled, perhaps in a module of yours.\n',
  );
  process.exitCode = ExitCode.crash;
};
process.once('beforeExit', neverEnds);

void runCommand(process.argv.slice(2)).then((exitCode) => {
  process.off('beforeExit', neverEnds);
  process.exitCode = exitCode;
  // Drivers of databases may leave timers behind, which would keep the process for ever. Slow readers still get all output.
  setInterval(() => {
    if (process.stdout.writableLength + process.stderr.writableLength === 0) process.exit();
  }, LINGER_MS).unref();
});
