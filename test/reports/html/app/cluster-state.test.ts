import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { ClusterOverTime } from '../../../../reports/html/app/cluster-state.js';
import type { PageCluster } from '../../../../reports/timeline/data.js';

const nodes = ['n1', 'n2', 'n3'];
const metricNames = ['leads', 'position', 'p2.leads', 'hints'];

/** Few different times, so that many events fall together. */
const moment = fc.nat({ max: 20 });
const byTime = <T extends { at: number }>(entries: T[]): T[] => entries.sort((a, b) => a.at - b.at);
const node = fc.nat({ max: nodes.length - 1 });
const metricEntries = fc
  .array(
    fc.record({
      at: moment,
      node,
      name: fc.nat({ max: metricNames.length - 1 }),
      value: fc.option(fc.nat({ max: 9 })),
    }),
  )
  .map(byTime);
const behindEntries = fc
  .array(fc.record({ at: moment, node, count: fc.nat({ max: 3 }), lateness: fc.nat({ max: 5 }) }))
  .map(byTime);

describe('ClusterOverTime', () => {
  it('gives the same state at every time as replaying the run from the beginning', () => {
    fc.assert(
      fc.property(metricEntries, behindEntries, moment, (metrics, behind, ns) => {
        const cluster: PageCluster = {
          names: [...nodes, 'clients'],
          metrics: {
            names: metricNames,
            at: metrics.map(({ at }) => at),
            node: metrics.map((metric) => metric.node),
            name: metrics.map(({ name }) => name),
            value: metrics.map(({ value }) => value),
          },
          behind: {
            unit: 'entry',
            at: behind.map(({ at }) => at),
            node: behind.map((one) => one.node),
            count: behind.map(({ count }) => count),
            since: behind.map(({ at, lateness }) => at - lateness),
          },
          clocks: [],
        };
        const state = new ClusterOverTime(cluster, { faults: [] }).at(ns);
        expect(state.nodes.map(({ name }) => name)).toEqual(nodes);
        for (const [number, { leads, metrics: others, behind: lack }] of state.nodes.entries()) {
          const known = new Map<string, number>();
          for (const { at, node, name, value } of metrics) {
            if (at > ns || node !== number) continue;
            if (value === null) known.delete(metricNames[name] as string);
            else known.set(metricNames[name] as string, value);
          }
          const said = [
            ...leads.map(([part, term]) => [part ? `${part}.leads` : 'leads', term] as const),
            ...others,
          ];
          expect(new Map(said)).toEqual(known);
          const last = behind.filter(({ at, node }) => at <= ns && node === number).at(-1);
          expect(lack).toEqual(
            last && last.count > 0 ? { count: last.count, ns: ns - (last.at - last.lateness) } : undefined,
          );
        }
      }),
    );
  });
});
