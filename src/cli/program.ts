import { Command, type CommandUnknownOpts } from '@commander-js/extra-typings';
import { escapeControls } from '../base/escape.js';
import { version } from '../run/version.js';
import { namesWorkingDirectory, NO_CONFIG } from './config-place.js';

/** A command before it is loaded. */
interface Listed {
  /** Its line in the general help. */
  readonly summary: string;
  readonly load: () => Promise<CommandUnknownOpts>;
}

/** The commands, in the order of the help. Each is loaded only when it is needed. */
const commands: Readonly<Record<string, Listed>> = {
  demo: {
    summary: 'simulate the leaderless store in two configurations',
    load: async () => (await import('./commands/demo.js')).demoCommand(),
  },
  init: {
    summary: 'start a project: a small store, a workload, a config, a CI job',
    load: async () => (await import('./commands/init.js')).initCommand(),
  },
  test: {
    summary: 'plan, run, check and report: the whole road',
    load: async () => (await import('./commands/test.js')).testCommand(),
  },
  torture: {
    summary: 'run many seeds; keep and report those that break a promise',
    load: async () => (await import('./commands/torture.js')).tortureCommand(),
  },
  exhaust: {
    summary: 'go through every schedule of a small case',
    load: async () => (await import('./commands/exhaust.js')).exhaustCommand(),
  },
  merge: {
    summary: 'put the shards of a campaign together',
    load: async () => (await import('./commands/merge.js')).mergeCommand(),
  },
  experiment: {
    summary: 'see what a replication design does under faults',
    load: async () => (await import('./commands/experiment.js')).experimentCommand(),
  },
  quorums: {
    summary: 'compare what clients get with different w and r',
    load: async () => (await import('./commands/quorums.js')).quorumsCommand(),
  },
  plan: {
    summary: 'seed → plan: print everything random about a run',
    load: async () => (await import('./commands/plan.js')).planCommand(),
  },
  run: {
    summary: 'plan → history: run a stored plan on a cluster',
    load: async () => (await import('./commands/run.js')).runCommand(),
  },
  check: {
    summary: 'history → verdict: judge a history',
    load: async () => (await import('./commands/check.js')).checkCommand(),
  },
  report: {
    summary: 'verdict → report: write the HTML report of a run or history',
    load: async () => (await import('./commands/report.js')).reportCommand(),
  },
  serve: {
    summary: 'show the store in a browser: all runs and campaigns',
    load: async () => (await import('./commands/serve.js')).serveCommand(),
  },
  replay: {
    summary: 'run a stored run again, or a seed with the same options',
    load: async () => (await import('./commands/replay.js')).replayCommand(),
  },
  explain: {
    summary: 'say at which moment the failure of a run became likely',
    load: async () => (await import('./commands/explain.js')).explainCommand(),
  },
  bisect: {
    summary: 'say whether a failure is there, for `git bisect run`',
    load: async () => (await import('./commands/bisect.js')).bisectCommand(),
  },
  corpus: {
    summary: 'keep failures as regressions, and replay them all',
    load: async () => (await import('./commands/corpus.js')).corpusCommand(),
  },
  export: {
    summary: 'write a history for another tool',
    load: async () => (await import('./commands/export.js')).exportCommand(),
  },
  list: {
    summary: 'list targets, workloads, faults, checkers, planted bugs etc.',
    load: async () => (await import('./commands/list.js')).listCommand(),
  },
  clean: {
    summary: 'remove containers and networks that a killed run left behind',
    load: async () => (await import('./commands/clean.js')).cleanCommand(),
  },
};

/**
 * Returns the command line. Its commands do not end the process.
 * @param words the arguments: commands that they do not name have only their line in the help. Absent for all commands
 */
export async function splitbrainProgram(words?: readonly string[]): Promise<Command> {
  const program = new Command('splitbrain')
    .description('Tortures replicated systems and checks what they promised.')
    .version(version)
    // After a command, --version is that of the database.
    .enablePositionalOptions()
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
The road: seed → plan → run → check → report. \`test\` is all of it.
Each command has its own help: npx splitbrain test --help

Examples:
  $ npx splitbrain demo
  $ npx splitbrain test --workload session --seed 42
  $ npx splitbrain replay store/latest
  $ npx splitbrain check store/latest/history.jsonl --guarantee linearizability
  $ npx splitbrain list targets

Exit codes: 0 true, 1 false, 2 unknown, 254 bad arguments, 255 crash, 129 SIGHUP, 130 Ctrl-C, 143 SIGTERM.`,
    );

  const named = words?.find((word) => Object.hasOwn(commands, word));
  for (const [name, { summary, load }] of Object.entries(commands)) {
    const command = !words || name === named ? await load() : new Command(name);
    program.addCommand(command.summary(summary));
  }
  exitInsteadOf(program);
  return program;
}

/**
 * Replaces the exit code 1 of Commander for bad arguments, which here means "a promise was broken", and escapes what it
 * repeats of them.
 */
function exitInsteadOf(command: CommandUnknownOpts): void {
  command.exitOverride();
  command.configureOutput({ outputError: (text, write) => write(escapeControls(text)) });
  for (const child of command.commands) exitInsteadOf(child);
}
