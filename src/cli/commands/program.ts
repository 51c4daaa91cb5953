// The command line. Each command parses its arguments, calls the kernel and prints the result. Commands are loaded on
// demand, so that a short one does not pay for the code of the others.
//
// Reading order: this file, then `test.ts` for a single run, `check.ts` for a history, and `torture.ts` for a
// campaign.

import { setFlagsFromString } from 'node:v8';
import { Command, CommanderError, type CommandUnknownOpts } from '@commander-js/extra-typings';
import pc from 'picocolors';
import { escapeControls } from '../../base/escape.js';
import { version } from '../../run/version.js';
import { namesWorkingDirectory, NO_CONFIG } from '../config-path.js';
import { interruption } from '../interrupt.js';

/** A command that has not been loaded yet. */
interface LazyCommand {
  /** Its line in the main help. */
  readonly summary: string;
  readonly load: () => Promise<CommandUnknownOpts>;
}

/** The commands in the order of the help, the everyday ones first. */
const commands: Readonly<Record<string, LazyCommand>> = {
  test: {
    summary: 'run one test: inject faults, check the history, write a report',
    load: async () => (await import('./test.js')).testCommand(),
  },
  torture: {
    summary: 'run many seeds and shrink the failures',
    load: async () => (await import('./torture.js')).tortureCommand(),
  },
  check: {
    summary: 'check a history from splitbrain, Jepsen or another tool',
    load: async () => (await import('./check.js')).checkCommand(),
  },
  replay: {
    summary: 'reproduce a run, a plan or a regression',
    load: async () => (await import('./replay.js')).replayCommand(),
  },
  report: {
    summary: 'write an HTML report, export a history, or browse all runs',
    load: async () => (await import('./report.js')).reportCommand(),
  },
  corpus: {
    summary: 'save failures as regression tests and run them',
    load: async () => (await import('./corpus.js')).corpusCommand(),
  },
  list: {
    summary: 'list targets, workloads, faults, guarantees and more',
    load: async () => (await import('./list.js')).listCommand(),
  },
  init: {
    summary: 'create a starter project',
    load: async () => (await import('./init.js')).initCommand(),
  },
  demo: {
    summary: 'simulate one passing and one failing configuration',
    load: async () => (await import('./demo.js')).demoCommand(),
  },
  explain: {
    summary: 'find the point at which a failure became likely',
    load: async () => (await import('./explain.js')).explainCommand(),
  },
  'model-check': {
    summary: 'explore every schedule of a small scenario',
    load: async () => (await import('./model-check.js')).modelCheckCommand(),
  },
  experiment: {
    summary: 'show how a replication design behaves under faults',
    load: async () => (await import('./experiment.js')).experimentCommand(),
  },
  merge: {
    summary: 'merge the shards of a campaign',
    load: async () => (await import('./merge.js')).mergeCommand(),
  },
  clean: {
    summary: 'remove containers and networks left behind by killed runs',
    load: async () => (await import('./clean.js')).cleanCommand(),
  },
};

/**
 * Builds the command-line program. Its commands never exit the process.
 * @param args the arguments; only the command that they name is loaded. If absent, all commands are loaded.
 */
export async function splitbrainProgram(args?: readonly string[]): Promise<Command> {
  const program = new Command('splitbrain')
    .description('Tests replicated systems under faults and checks the guarantees that they claim.')
    .version(version)
    .helpCommand(false)
    .hook('preAction', (_, command) => {
      const usesDefaultConfig =
        command.options.some(({ long }) => long === '--config') &&
        command.getOptionValue('config') === undefined;
      if (usesDefaultConfig && namesWorkingDirectory(command.args))
        command.setOptionValue('config', NO_CONFIG);
    })
    .addHelpText(
      'after',
      `
For the options of a command, run: npx splitbrain COMMAND --help

Examples:
  $ npx splitbrain demo
  $ npx splitbrain test --workload session --seed 42
  $ npx splitbrain replay store/latest
  $ npx splitbrain check store/latest/history.jsonl --require linearizability
  $ npx splitbrain list targets

Exit codes: 0 PASS, 1 FAIL, 2 UNKNOWN, 254 bad arguments, 255 crash, 129 SIGHUP, 130 Ctrl-C, 143 SIGTERM.`,
    );

  const named = args?.find((word) => Object.hasOwn(commands, word));
  for (const [name, { summary, load }] of Object.entries(commands)) {
    const command = !args || name === named ? await load() : new Command(name);
    program.addCommand(command.summary(summary));
  }
  overrideExit(program);
  return program;
}

/**
 * Stops Commander from exiting with 1 on bad arguments, which here means FAIL, and escapes the arguments that it
 * echoes.
 */
function overrideExit(command: CommandUnknownOpts): void {
  command.exitOverride();
  command.configureOutput({ outputError: (text, write) => write(escapeControls(text)) });
  for (const child of command.commands) overrideExit(child);
}

/**
 * Prints the error that terminated a command and returns the exit code. The error classes are loaded only when
 * needed.
 */
export async function reportError(error: unknown): Promise<number> {
  const { describeError } = await import('../errors.js');
  const { text, exitCode } = describeError(error);
  process.stderr.write(`${pc.red('error:')} ${escapeControls(text)}\n`);
  return exitCode;
}

/** Runs the CLI with these arguments (without the program name) and returns the exit code. */
export async function runCommand(args: readonly string[]): Promise<number> {
  process.exitCode = 0;
  try {
    const program = await splitbrainProgram(args);
    optimizeLater(args[0] ?? '');
    await program.parseAsync(args, { from: 'user' });
    return interruption()?.exitCode ?? process.exitCode;
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : 254;
    return reportError(error);
  }
}

/** Commands that finish within a second or two. Others, such as `torture`, are faster with V8's defaults. */
const shortCommands = ['test', 'replay', 'report'];

/** The V8 flag that delays optimization, by major version of Node. */
const delayFlags: Readonly<Record<number, string>> = {
  20: '--interrupt-budget=1200000',
  22: '--invocation-count-for-turbofan=30000',
  24: '--invocation-count-for-turbofan=30000',
};

/**
 * Delays V8's optimizing compiler for short commands, where it would take a third of the CPU time. Call this after
 * the command is loaded: once a flag changes, V8 rejects the code cache of Node's own modules.
 */
function optimizeLater(command: string): void {
  const option = delayFlags[Number.parseInt(process.versions.node)];
  if (option && shortCommands.includes(command)) setFlagsFromString(option);
}
