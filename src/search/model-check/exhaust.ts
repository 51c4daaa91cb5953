import type { Guarantee } from '../../api/checker.js';
import type { Plan } from '../../api/plan.js';
import { pair } from '../../history/pair.js';
import type { Catalog } from '../../run/catalog.js';
import { checkRun } from '../../run/check-run.js';
import { withAllOptions } from '../../run/draw-plan.js';
import { SettingsError } from '../../run/settings.js';
import { type Estimate, estimate } from './estimate.js';
import { loadVisible } from './load-visible.js';
import { search, type Searched, type SearchOptions } from './search.js';
import { System } from './system.js';

/** A promise, and how often the schedules of a small case put it to the test. */
export interface Shown {
  readonly guarantee: Guarantee;
  /** Number of different histories in which the guarantee could have failed, and held. */
  readonly histories: number;
}

/** A search through all schedules of a small case. */
export interface Exhausted extends Searched {
  readonly system: System;
  /** The promises of the target that the workload can test. */
  readonly claims: readonly Shown[];
  /**
   * `true`: no schedule breaks a promise, and at least one promise could have been broken. `false`: one does. `unknown`: the search
   * was stopped, or no promise was put to the test.
   */
  readonly valid: boolean | 'unknown';
}

export interface ExhaustOptions extends Omit<SearchOptions, 'breaks'> {
  /** Maximum number of crashes in a schedule. */
  readonly crashes: number;
  readonly catalog: Catalog;
  /** Called before the search begins. */
  readonly onEstimate?: (estimate: Estimate) => void;
  /** True to go through every schedule, also where equivalent ones were seen. For tests. */
  readonly isPlain?: boolean;
}

/**
 * Goes through all schedules of a plan's clients on a small simulated system, and judges every history that can come of them. The
 * plan's faults and times are ignored.
 * @throws SettingsError if the target's nodes are no replicas on `Host`
 */
export async function exhaust(given: Plan, options: ExhaustOptions): Promise<Exhausted> {
  const { crashes, catalog, onEstimate, isPlain = false, ...searching } = options;
  const plan = withAllOptions(given, catalog);
  const target = catalog.target(plan.target);
  const start = await loadVisible(target, catalog.sources.get(target));
  if (!start) {
    throw new SettingsError(
      `The nodes of ${target.name} are no replicas that can be simulated, so their schedules cannot be chosen.`,
    );
  }
  const system = new System({ plan, target, start, crashes, isPlain });
  onEstimate?.(estimate(system, plan.seed));
  const check = (history: number) =>
    checkRun(pair(system.histories.events(history)), plan, undefined, { claimedOnly: true, catalog });
  const searched = await search(system, {
    ...searching,
    breaks: (history) => check(history).valid === false,
  });
  const claims = new Map<Guarantee, number>();
  let hasUnsupported = false;
  for (const history of searched.histories) {
    const { results, causes } = check(history);
    hasUnsupported ||= causes.some(({ kind }) => kind === 'unsupported');
    for (const { guarantee, claim, holds } of results) {
      if (claim) claims.set(guarantee, (claims.get(guarantee) ?? 0) + (holds === true ? 1 : 0));
    }
  }
  const shown = [...claims].map(([guarantee, histories]) => ({ guarantee, histories }));
  const isTested = shown.some(({ histories }) => histories > 0);
  const valid = searched.violation
    ? false
    : searched.stopped || !isTested || hasUnsupported
      ? 'unknown'
      : true;
  return { ...searched, system, claims: shown, valid };
}
