import pc from 'picocolors';
import { showText } from '../../reports/words/show-value.js';
import type { ClusterKind } from '../cluster/cluster.js';
import type { Plan } from '../plan/plan.js';
import type { Catalogue } from '../run/catalogue.js';
import { claimNotices } from '../run/claims.js';
import { withAllOptions } from '../run/draw-plan.js';

/** Prints, before anything runs, which claims are mapped to counterparts and which cannot be checked; each notice once. */
export function printClaimNotices(
  runs: readonly { readonly plan: Plan; readonly cluster: ClusterKind }[],
  catalogue: Catalogue,
): void {
  const notices = runs.flatMap(({ plan, cluster }) =>
    claimNotices(withAllOptions(plan, catalogue), cluster === 'simulation', catalogue),
  );
  for (const notice of new Set(notices)) process.stderr.write(`${pc.yellow(showText(notice, 600))}\n`);
}
