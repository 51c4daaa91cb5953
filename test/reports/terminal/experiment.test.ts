import { describe, expect, test } from 'vitest';
import { experiments } from '../../../experiments/registry.js';
import { experimentList } from '../../../reports/terminal/experiment.js';
import { widthOf } from '../../../reports/terminal/text.js';
import { groupBy } from '../../../src/base/collections.js';

const experimentGroups = [...groupBy(experiments, ({ topic }) => topic)].map(([topic, group]) => ({
  topic,
  experiments: group,
}));

describe('the list of experiments', () => {
  test.each([80, 100, 120])('keeps within %i columns, with each name beside its design', (width) => {
    for (const color of [false, true]) {
      const lines = experimentList(experimentGroups, { color, width }).split('\n');
      expect(lines.filter((line) => widthOf(line) > width)).toEqual([]);
    }
    const lines = experimentList(experimentGroups, { color: false, width }).split('\n');
    for (const { id, design } of experiments) {
      const [word] = design.split(' ');
      expect(
        lines.filter((line) => line.startsWith(`  ${id} `) && line.includes(word as string)),
      ).toHaveLength(1);
    }
    // An experiment takes two lines, or three where a text is long.
    expect(lines.length).toBeLessThan(experiments.length * 3.5);
  });
});
