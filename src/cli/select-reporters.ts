import pc from 'picocolors';
import { findNamed } from '../base/collections.js';
import { escapeControls } from '../base/escape.js';
import { shortPath } from '../base/files.js';
import type { Catalog } from '../run/catalog.js';
import type { ReportContext } from '../run/record.js';
import type { Reporter } from '../search/campaign/record.js';

/**
 * Returns a catalog with only the named reporters, or only the built-in ones by default. The modules of reporters are
 * dropped from its sources, because plans and worker threads do not need them.
 * @throws UnknownNameError if a reporter is unknown
 */
export function selectReporters(catalog: Catalog, names: readonly string[] | undefined): Catalog {
  const isCustom = (reporter: Reporter): boolean => catalog.sources.has(reporter);
  const selected = names
    ? [...new Set(names)].map((name) => findNamed('reporter', catalog.reporters, name, (entry) => entry.name))
    : catalog.reporters.filter((reporter) => !isCustom(reporter));
  const sources = new Map(catalog.sources);
  for (const reporter of catalog.reporters) sources.delete(reporter);
  return {
    ...catalog,
    sources,
    reporters: selected.map((reporter) => (isCustom(reporter) ? guarded(reporter) : reporter)),
  };
}

/** Wraps a custom reporter so that an exception is printed, and affects neither other reporters nor the verdict. */
function guarded(reporter: Reporter): Reporter {
  async function attempt({ directory }: ReportContext, report: () => unknown): Promise<void> {
    try {
      await report();
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error);
      const text = `Reporter "${reporter.name}" failed: ${reason}\nThe results are saved in ${shortPath(directory)}.`;
      process.stderr.write(`${pc.red('error:')} ${escapeControls(text)}\n`);
    }
  }
  return {
    name: reporter.name,
    onRun: (run, context) => attempt(context, () => reporter.onRun?.(run, context)),
    onCampaign: (campaign, context) => attempt(context, () => reporter.onCampaign?.(campaign, context)),
  };
}
