import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { clusterAt } from '../../../../reports/html/app/cluster-state.js';
import type { PageCluster } from '../../../../reports/timeline/data.js';

const nodes = ['n1', 'n2', 'n3'];
const metricNames = ['leads', 'position', 'p2.leads', 'hints'];

/** Few different times, so that many events coincide. */
const instant = fc.nat({ max: 20 });
const byTime = <T extends { time: number }>(entries: T[]): T[] => entries.sort((a, b) => a.time - b.time);
const node = fc.nat({ max: nodes.length - 1 });
const metricEntries = fc
  .array(
    fc.record({
      time: instant,
      node,
      name: fc.nat({ max: metricNames.length - 1 }),
      value: fc.option(fc.nat({ max: 9 })),
    }),
  )
  .map(byTime);
const behindEntries = fc
  .array(fc.record({ time: instant, node, count: fc.nat({ max: 3 }), lateness: fc.nat({ max: 5 }) }))
  .map(byTime);

describe('clusterAt', () => {
  it('matches a replay of the run at every point in time', () => {
    fc.assert(
      fc.property(metricEntries, behindEntries, instant, (metrics, behind, ns) => {
        const cluster: PageCluster = {
          names: [...nodes, 'clients'],
          metrics: nodes.map((_, index) =>
            metricNames.map((name, number) => {
              const series = metrics.filter((entry) => entry.node === index && entry.name === number);
              return {
                name,
                times: series.map(({ time }) => time),
                values: series.map(({ value }) => value),
              };
            }),
          ),
          backlogs: nodes.map((_, index) => {
            const series = behind.filter((entry) => entry.node === index);
            return {
              times: series.map(({ time }) => time),
              values: series.map(({ time, count, lateness }) => [count, time - lateness] as const),
            };
          }),
          backlogUnit: 'entry',
          clocks: [],
        };
        const state = clusterAt(cluster, [], ns);
        expect(state.nodes.map(({ name }) => name)).toEqual(nodes);
        for (const [number, { leads, metrics: others, backlog }] of state.nodes.entries()) {
          const known = new Map<string, number>();
          for (const { time, node, name, value } of metrics) {
            if (time > ns || node !== number) continue;
            if (value === null) known.delete(metricNames[name] as string);
            else known.set(metricNames[name] as string, value);
          }
          const reported = [
            ...leads.map(([part, term]) => [part ? `${part}.leads` : 'leads', term] as const),
            ...others,
          ];
          expect(new Map(reported)).toEqual(known);
          const last = behind.filter(({ time, node }) => time <= ns && node === number).at(-1);
          expect(backlog).toEqual(
            last && last.count > 0 ? { count: last.count, ns: ns - (last.time - last.lateness) } : undefined,
          );
        }
      }),
    );
  });
});
