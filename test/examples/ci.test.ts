import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { readYaml, type Yaml } from './read-yaml.js';

const root = join(import.meta.dirname, '..', '..');
const read = (path: string): Yaml => readYaml(readFileSync(join(root, path), 'utf8'));

/** Returns the value at a path of keys and indexes. */
function lookup(yaml: Yaml, ...path: readonly (string | number)[]): Yaml {
  return path.reduce<Yaml>((value, key) => (value as Record<string | number, Yaml>)[key] ?? '', yaml);
}
/** Returns all strings in a value. */
function texts(yaml: Yaml): string[] {
  return typeof yaml === 'string' ? [yaml] : Object.values(yaml).flatMap(texts);
}
const command = (yaml: Yaml, name: string): string =>
  texts(yaml).find((text) => text.includes(`npx splitbrain ${name}`)) ?? '';

const workflows = ['examples/ci/github-nightly.yml'].concat(
  readdirSync(join(root, '.github/workflows')).map((name) => `.github/workflows/${name}`),
);

test.each(workflows)('%s has jobs, each with steps that use or run something', (path) => {
  const workflow = read(path);
  expect(lookup(workflow, 'on')).not.toBe('');
  const jobs = Object.values<Yaml>(lookup(workflow, 'jobs') as Record<string, Yaml>);
  expect(jobs.length).toBeGreaterThan(0);
  for (const job of jobs) {
    expect(lookup(job, 'runs-on')).toBe('ubuntu-latest');
    for (const step of Object.values<Yaml>(lookup(job, 'steps') as readonly Yaml[])) {
      expect([lookup(step, 'uses'), lookup(step, 'run')].filter((text) => text !== '')).toHaveLength(1);
    }
  }
});

describe('each example runs all shards with the same seed, and merges them', () => {
  test('GitHub', () => {
    const workflow = read('examples/ci/github-nightly.yml');
    const shards = lookup(workflow, 'jobs', 'torture', 'strategy', 'matrix', 'shard') as string[];
    expect(shards).toEqual(shards.map((_, index) => String(index + 1)));
    expect(command(workflow, 'torture')).toContain(`--shard \${{ matrix.shard }}/${shards.length} `);
    expect(command(workflow, 'torture')).toContain('--seed nightly-${{ github.run_id }} ');
    expect(lookup(workflow, 'jobs', 'report', 'needs')).toBe('torture');
    expect(command(lookup(workflow, 'jobs', 'report'), 'merge')).toContain('--out nightly');
  });

  test('Kubernetes', () => {
    const job = read('examples/ci/kubernetes-indexed-job.yaml');
    expect([lookup(job, 'kind'), lookup(job, 'spec', 'completionMode')]).toEqual(['Job', 'Indexed']);
    const { containers, volumes } = lookup(job, 'spec', 'template', 'spec') as Record<string, Yaml>;
    expect(command(containers ?? '', 'torture')).toContain(
      `--shards ${lookup(job, 'spec', 'completions') as string} `,
    );
    expect(lookup(containers ?? '', 0, 'volumeMounts', 0, 'name')).toBe(lookup(volumes ?? '', 0, 'name'));
    expect(lookup(containers ?? '', 0, 'env', 0, 'name')).toBe('JOB_NAME');
  });

  test('GitLab', () => {
    const pipeline = read('examples/ci/gitlab-nightly.yml');
    expect(Number(lookup(pipeline, 'torture', 'parallel'))).toBeGreaterThan(1);
    expect(command(pipeline, 'torture')).toContain('--seed $CI_PIPELINE_ID ');
    expect(lookup(pipeline, 'report', 'needs', 0)).toBe('torture');
    expect(lookup(pipeline, 'report', 'artifacts', 'reports', 'junit')).toBe('nightly/junit.xml');
  });

  test('Buildkite', () => {
    const pipeline = read('examples/ci/buildkite-nightly.yml');
    expect(Number(lookup(pipeline, 'steps', 0, 'parallelism'))).toBeGreaterThan(1);
    expect(command(pipeline, 'torture')).toContain('--seed $$BUILDKITE_BUILD_ID ');
    expect(lookup(pipeline, 'steps', 1, 'depends_on')).toBe(lookup(pipeline, 'steps', 0, 'key'));
  });
});
