import { dataTypes } from '../../check/data-types/data-types.js';
import { describeOperations } from '../../check/object/model.js';
import { objectModels } from '../../check/object/models.js';
import { guarantees as allGuarantees } from '../../check/pipeline/registry.js';
import { checkInput, withChecking } from '../check-input.js';
import { exitCodeOf } from '../exit-code.js';
import { formatHelp } from '../import-options.js';
import { printVerdict } from '../output.js';

/** `splitbrain check` checks a history. */
export function checkCommand() {
  return withChecking('check')
    .description(
      'Checks a history. A run directory is checked against the claims of its target. Any other history is checked against the guarantees in --require (default: all that apply) or, with --model, for linearizability.',
    )
    .argument('<history>', 'a history file (optionally gzipped) or a run directory')
    .addHelpText('after', `\n${help}`)
    .action(async (path, given) => {
      const output = await checkInput(path, given);
      printVerdict(output, given);
      process.exitCode = exitCodeOf(output.run.verdict.valid);
    });
}

const help = `Examples:
  $ npx splitbrain check store/latest
  $ npx splitbrain check examples/histories/register.jsonl --require read-your-writes,monotonic-reads
  $ npx splitbrain check examples/histories/register.jsonl --require quorum --copies 2
  $ npx splitbrain check examples/histories/register.jsonl --by key
  $ npx splitbrain check examples/histories/cas-register.edn --model cas-register --initial 0 --json
  $ npx splitbrain check examples/histories/etcd.log --model cas-register --timeout 10s
  $ npx splitbrain check examples/histories/queue.csv --model queue \\
      --columns process=client,f=op,start=begin --time-unit ms
When splitbrain is installed as a package, the samples are in node_modules/splitbrain/examples/histories.

Guarantees: ${allGuarantees.join(', ')}.

Data types for --as:
${dataTypes.map(({ name, title }) => `  ${name.padEnd(18)} ${title}`).join('\n')}

Models and their operations (one object per key, if operations have keys):
${objectModels.map((model) => `  ${model.name.padEnd(18)} ${describeOperations(model)}`).join('\n')}

${formatHelp}

--timeout defaults to 60s with --model, and to no limit otherwise.

Exit codes: 0 PASS, 1 FAIL, 2 UNKNOWN, 254 invalid history or arguments.`;
