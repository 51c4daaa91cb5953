import { formatDuration } from '../../../src/base/format.js';
import { clocksGoWrong } from '../timeline/clock-offset.js';
import { timeAt } from './axis.js';
import { LatencyDiagram } from './latency.js';
import { operationLines } from './operation-lines.js';
import { PointsDiagram } from './points.js';
import { RateDiagram } from './rate.js';
import { isChosen, type RunData } from './run-data.js';
import { SkewDiagram } from './skew.js';
import type { Stage, TellAt } from './stage.js';
import type { View } from './view.js';

/**
 * Adds the plots: latency and rate always; staleness, replication lag and clock skew where there is something to show.
 */
export function addPlots(data: RunData, view: View, stage: Stage): void {
  const { stale, lag, cluster } = data;
  const latency = new LatencyDiagram(data, view);
  stage.add(latency, 'Latency of every operation over time', {
    find: (...place) => latency.operationAt(...place),
  });
  stage.add(new RateDiagram(data, view), 'Operations begun per second over time, by outcome', {});
  if (stale.at.length > 0) {
    const diagram = new PointsDiagram(data, view, stale, {
      title: 'Staleness',
      unit: 'for how long what a read returned had been overwritten',
      tell: (index) => [
        `${formatDuration(stale.ns[index] as number)} stale`,
        ...operationLines(data, stale.of[index] as number),
      ],
      isChosen: (index) => isChosen(data, stale.of[index] as number, view),
      ...(data.predictedFresh !== undefined && {
        level: { ns: data.predictedFresh, words: 'predicted: 99 % of reads fresh from here on' },
      }),
    });
    stage.add(diagram, 'Staleness of reads over time', { tell: (...place) => diagram.tellAt(...place) });
  }
  if (lag.at.length > 0) {
    const diagram = new PointsDiagram(data, view, lag, {
      title: 'Replication lag',
      unit: 'from the first replica that took in a write to each other one',
      tell: (index) => [
        `${formatDuration(lag.ns[index] as number)} after the first replica`,
        `replica ${cluster?.names[lag.of[index] as number] ?? ''}`,
      ],
    });
    stage.add(diagram, 'Replication lag over time', { tell: (...place) => diagram.tellAt(...place) });
  }
  if (cluster && clocksGoWrong(cluster, data.faults)) {
    const diagram = new SkewDiagram(data, view, cluster);
    const tell: TellAt = (surface, x) => {
      const ns = timeAt(x, view, diagram.frame(surface));
      const nodes = cluster.names.slice(0, -1);
      return [
        'Wall clocks',
        ...nodes.map((name, node) => {
          const ms = diagram.offsetAt(node, ns);
          return `${name}: ${ms === 0 ? 'right' : `${formatDuration(Math.abs(ms) * 1e6)} ${ms < 0 ? 'behind' : 'ahead'}`}`;
        }),
      ];
    };
    stage.add(diagram, 'Offset of every wall clock over time', { tell });
  }
}
