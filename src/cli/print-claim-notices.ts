import pc from 'picocolors';
import type { ClusterKind } from '../api/cluster.js';
import type { Plan } from '../api/plan.js';
import { showText } from '../base/escape.js';
import type { Catalog } from '../run/catalog.js';
import { claimNotices } from '../run/claims.js';
import { withAllOptions } from '../run/draw-plan.js';

/** Prints, before anything runs, which claims are mapped to counterparts and which cannot be checked; each notice once. */
export function printClaimNotices(
  runs: readonly { readonly plan: Plan; readonly cluster: ClusterKind }[],
  catalog: Catalog,
): void {
  const notices = runs.flatMap(({ plan, cluster }) =>
    claimNotices(withAllOptions(plan, catalog), cluster === 'simulation', catalog),
  );
  for (const notice of new Set(notices)) process.stderr.write(`${pc.yellow(showText(notice, 600))}\n`);
}
