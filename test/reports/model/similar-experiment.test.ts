import { expect, test } from 'vitest';
import { experiments } from '../../../experiments/registry.js';
import { renderReport } from '../../../reports/html/run/page.js';
import {
  relatedExperiments,
  similarExperiment,
  similarExperiments,
} from '../../../reports/model/similar-experiment.js';
import { summarizeVerdict } from '../../../reports/terminal/run.js';
import { sampleRun } from '../sample-run.js';

const kindsShownBy = (id: string | undefined): readonly string[] => {
  const shows = experiments.find((experiment) => experiment.id === id)?.shows;
  return shows && 'kinds' in shows ? shows.kinds : [];
};

test('each experiment shows the anomaly for which it is named, and no kind that some experiment shows alone is missing', () => {
  for (const [kind, id] of Object.entries(similarExperiments)) expect(kindsShownBy(id), id).toEqual([kind]);
  const alone = experiments.map(({ id }) => kindsShownBy(id)).filter(({ length }) => length === 1);
  expect(Object.keys(similarExperiments).sort()).toEqual([...new Set(alone.flat())].sort());
});

test('anomalies of queues, logs of messages and write skew name an experiment that exists', () => {
  const real = { ...sampleRun(), clusterKind: 'docker' as const };
  for (const kind of ['lost-item', 'duplicate-item', 'inconsistent-offsets', 'write-skew'])
    expect(similarExperiment(real, kind), kind).toBeDefined();
  for (const id of Object.values(relatedExperiments))
    expect(experiments.find((experiment) => experiment.id === id)?.shows, id).toBeDefined();
});

test('a run of a real system names one, but a simulation or an experiment does not', () => {
  const run = sampleRun();
  const [kind = ''] = run.verdict.results.flatMap(({ anomalies }) =>
    anomalies.map((anomaly) => anomaly.kind),
  );
  const real = { ...run, clusterKind: 'docker' as const };
  const command = similarExperiment(real, kind);
  expect(command).toMatch(/^npx splitbrain experiment [A-Z]+\d/);
  expect(summarizeVerdict(real, { color: false }, '')).toContain(`Example    ${command}`);
  expect(renderReport(real)).toContain(`<code>${command}</code>`);
  expect(similarExperiment({ ...run, clusterKind: 'simulation' }, kind)).toBeUndefined();
  expect(similarExperiment({ ...real, experiment: 'SL1' }, kind)).toBeUndefined();
  expect(similarExperiment({ ...real, replay: 'npx splitbrain replay "my experiment 1"' }, kind)).toBe(
    command,
  );
});
