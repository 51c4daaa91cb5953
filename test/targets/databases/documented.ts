import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { splitbrain } from '../../cli/splitbrain.js';
import { describeWithDocker } from '../../cluster/docker/with-docker.js';

/** Maximum number of runs of each command, with a seed each, because a run shows an anomaly only with some luck. */
const TRIES = 4;

const isNightly = process.env['SPLITBRAIN_NIGHTLY'] !== undefined;

/**
 * Databases that are always tested, each with its first two commands: a finding, and the setting that prevents it. The others, and
 * all other commands, have their turn at night, when `SPLITBRAIN_NIGHTLY` is set.
 */
const always = ['postgres', 'mariadb', 'redis-sentinel', 'etcd', 'rabbitmq'];

/**
 * Tests that the commands on a database's page end as it says. Those with exit code 1 show an anomaly, and each is
 * followed by one with exit code 0, whose setting prevents it.
 */
export function testDocumentedCommands(database: string): void {
  const page = readFileSync(join(import.meta.dirname, `../../../docs/databases/${database}.md`), 'utf8');
  const all = [...page.matchAll(/^npx splitbrain (.*) # exit code (\d)$/gm)].map(
    ([, words = '', code]) => [Number(code), words] as const,
  );
  const commands = isNightly ? all : always.includes(database) ? all.slice(0, 2) : [];
  const cwd = mkdtempSync(join(tmpdir(), `splitbrain-${database}-`));
  afterAll(() => rmSync(cwd, { recursive: true }));

  test(`the page of ${database} has a setting that prevents each anomaly`, () => {
    expect(all.length).toBeGreaterThan(0);
    expect(all.map(([code]) => code)).toEqual(all.map((_, index) => (index % 2 === 0 ? 1 : 0)));
  });

  if (commands.length === 0) return;
  describeWithDocker(`${database} does as its page says`, () => {
    // The first one builds the image.
    test.each(commands)('exit code %i: %s', { timeout: 900_000 }, async (code, words) => {
      for (let seed = 1; ; seed++) {
        // Some faults are needed at the right place, so their commands name the seed.
        const own = words.includes('--seed ') ? [] : ['--seed', String(seed)];
        const ended = await splitbrain([...words.split(' '), ...own], { cwd });
        const shown = `${words}\n${ended.err}\n${ended.out}`;
        // No promise may be broken in any try, and no setting that prevents an anomaly may show it.
        expect(ended.out, shown).not.toMatch(/promises? w(as|ere) broken|crashed|broke the protocol/);
        if (code === 0) expect(ended.code, shown).not.toBe(1);
        if (ended.code === code) return;
        expect(seed, shown).toBeLessThan(TRIES);
      }
    });
  });
}
