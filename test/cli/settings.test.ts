import { expect, test } from 'vitest';
import { builtIn } from '../../src/cli/builtins.js';
import { resolveSettings } from '../../src/cli/settings.js';
import { catalogOf } from '../../src/run/catalog.js';

const catalog = catalogOf(builtIn);

test('target-specific settings in the config file do not apply to another target', () => {
  const config = {
    target: 'single-leader',
    nodes: 4,
    workload: 'session',
    options: { acks: 'all' },
    bugs: ['ack-before-replication'],
  };
  expect(resolveSettings({}, config, catalog)).toMatchObject(config);
  expect(resolveSettings({ target: 'single-leader' }, config, catalog)).toMatchObject(config);
  expect(resolveSettings({ target: 'leaderless' }, config, catalog)).toMatchObject({
    target: 'leaderless',
    nodes: 4,
    workload: 'register',
    options: {},
    bugs: [],
  });
  expect(resolveSettings({ bin: './node' }, config, catalog)).toMatchObject({
    options: { bin: './node' },
    bugs: [],
  });
});

test('options in a config file without a target apply to any target', () => {
  const { options } = resolveSettings({ target: 'leaderless' }, { options: { w: 1 } }, catalog);
  expect(options).toEqual({ w: 1 });
});

test('a preset overrides the config file, and the command line overrides both', () => {
  const config = { target: 'multi-leader', nodes: 4, options: { followers: 1, retryMs: 50 } };
  const preset = resolveSettings({ preset: 'data-centers' }, config, catalog);
  expect(preset).toMatchObject({
    nodes: 6,
    regions: { eu: 3, us: 3 },
    options: { followers: 2, retryMs: 50 },
  });
  const typed = resolveSettings({ preset: 'data-centers', nodes: 2 }, config, catalog);
  expect(typed).toMatchObject({ nodes: 2, options: { followers: 2 } });
  expect(typed.regions).toBeUndefined();
});
