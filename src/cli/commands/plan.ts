import { writeFileSync } from 'node:fs';
import { drawPlan } from '../../run/draw-plan.js';
import { loadProject } from '../load-project.js';
import { resolveSettings } from '../resolve-settings.js';
import { withSettings } from '../settings-options.js';

/** `splitbrain plan` draws a plan from a seed. */
export function planCommand() {
  return withSettings('plan')
    .description('Draws a plan and writes it as JSON, without running it.')
    .option('--out <file>', 'write it there instead of to standard output')
    .addHelpText(
      'after',
      `
Examples:
  $ npx splitbrain plan --seed 42 --out plan.json
  $ npx splitbrain run plan.json`,
    )
    .action(async ({ out, ...given }) => {
      const { catalog, ...project } = await loadProject(given);
      const settings = resolveSettings(project.given, project.config, catalog);
      const text = `${JSON.stringify(drawPlan(settings, catalog), undefined, 2)}\n`;
      if (out === undefined) process.stdout.write(text);
      else writeFileSync(out, text);
    });
}
