import { cpSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { Commands } from './commands.js';

/** Files of one kind, and the commands that read them. */
export interface Sample {
  /** The directory of the files. Commands run on a copy named `it`. */
  readonly folder: string;
  /** Files that may be damaged, relative to the folder. */
  readonly files: readonly string[];
  readonly commands: readonly (readonly string[])[];
  /** The acceptable exit codes. */
  readonly codes?: readonly number[];
}

const short = [
  '--nodes',
  '3',
  '--time-limit',
  '300ms',
  '--quiescence',
  '100ms',
  '--rate',
  '60',
  '--seed',
  'a',
];
const out = ['--store', 'out'];
const quick = ['--shrink-budget', '0', '--workers', '1'];

const event = (process: number, type: string, f: string, value: number | number[] | null, time: number) =>
  ({ process, type, f, value, time }) as const;
const events = [
  event(0, 'invoke', 'write', 1, 10),
  event(1, 'invoke', 'read', null, 12),
  event(0, 'ok', 'write', 1, 20),
  event(1, 'ok', 'read', 1, 25),
  event(0, 'invoke', 'cas', [1, 2], 30),
  event(0, 'ok', 'cas', [1, 2], 35),
  event(1, 'invoke', 'read', null, 40),
  event(1, 'info', 'read', null, 60),
];

/** The same history in every supported format. */
const histories: Readonly<Record<string, string>> = {
  'own.jsonl': events.map((event) => `${JSON.stringify(event)}\n`).join(''),
  'array.json': JSON.stringify(events),
  'jepsen.edn': events
    .map(({ process, type, f, value, time }, index) => {
      const shown = Array.isArray(value) ? `[${value.join(' ')}]` : (value ?? 'nil');
      return `{:process ${process}, :type :${type}, :f :${f}, :value ${String(shown)}, :time ${time}, :index ${index}}\n`;
    })
    .join(''),
  'jepsen.log': events
    .map(
      ({ process, type, f, value }) =>
        `INFO  jepsen.util - ${process}\t:${type}\t:${f}\t${Array.isArray(value) ? `[${value.join(' ')}]` : String(value ?? 'nil')}\n`,
    )
    .join(''),
  'events.csv': `process,type,f,value,time\n${events
    .map(
      (event) => `${event.process},${event.type},${event.f},"${JSON.stringify(event.value)}",${event.time}\n`,
    )
    .join('')}`,
  'operations.csv':
    'process,f,key,value,start,end\n0,write,x,1,10,20\n1,read,x,1,12,25\n0,write,y,2,30,35\n1,read,y,2,40,50\n',
};

const experiments = {
  version: 1,
  startedAt: '2026-01-02T03:04:05.678Z',
  seed: 'a',
  cluster: 'simulation',
  total: 2,
  outcomes: [
    {
      id: 'SL1',
      design: 'a design',
      description: 'a description',
      shows: 'something',
      never: ['another'],
      asExpected: true,
      witness: { shown: true, violated: [], report: 'x/index.html' },
      random: { seeds: 5, shown: 2, first: 1 },
    },
  ],
};

/** Creates one sample of every kind of input file. */
export async function makeSamples(cwd: string, commands: Commands): Promise<readonly Sample[]> {
  const run = async (words: readonly string[]): Promise<void> => {
    const { code, printed } = await commands.run(words);
    expect([0, 1, 2], printed).toContain(code);
  };
  const only = (...path: readonly string[]): string => {
    const parent = join(cwd, ...path);
    return join(parent, readdirSync(parent).sort()[0] as string);
  };
  await run(['test', ...short, '--bug', 'amnesia', '--faults', 'kill', '--store', 'made']);
  const ran = only('made', 'leaderless', 'register');
  // With these settings, almost every seed violates a claim.
  const failing = [
    '--bug',
    'local-counter',
    '--workload',
    'session',
    '-o',
    'w=4',
    '--nodes',
    '5',
    '--no-swarm',
  ];
  const longer = ['--time-limit', '1500ms', '--faults', 'partition,kill', '--min-evidence', '0'];
  const keep = ['--seeds', '2', '--shrink-budget', '0', '--store', 'made'];
  await run(['torture', ...short, ...failing, ...longer, ...keep]);
  const campaign = only('made', 'campaigns');
  const kept = join(campaign, 'failures', readdirSync(join(campaign, 'failures')).sort().at(-1) as string);
  await run([
    'corpus',
    'add',
    kept,
    '--name',
    'kept',
    '--seeds',
    '1',
    '--workers',
    '1',
    '--corpus',
    'corpus',
  ]);
  const { failure } = JSON.parse(readFileSync(join(cwd, 'corpus', 'kept.json'), 'utf8')) as {
    failure: object;
  };
  writeFileSync(join(kept, 'failure.json'), JSON.stringify(failure));
  mkdirSync(join(cwd, 'histories'));
  for (const [name, text] of Object.entries(histories)) writeFileSync(join(cwd, 'histories', name), text);
  mkdirSync(join(cwd, 'config'));
  const options = { target: 'leaderless', nodes: 3, options: { w: 2 }, matrix: { nodes: [3, 5] } };
  writeFileSync(join(cwd, 'config', 'c.mjs'), `export default ${JSON.stringify(options)}`);
  mkdirSync(join(cwd, 'store', 'experiments', 'a'), { recursive: true });
  writeFileSync(join(cwd, 'store', 'experiments', 'a', 'experiments.json'), JSON.stringify(experiments));
  cpSync(kept, join(cwd, 'store', 'run'), { recursive: true });
  cpSync(campaign, join(cwd, 'store', 'campaigns', 'c'), { recursive: true });

  const json = ['plan.json', 'environment.json', 'verdict.json', 'summary.json'];
  const runFiles = [...json, 'history.jsonl', 'ground-truth.jsonl', 'logs/n1.log'];
  return [
    {
      folder: ran,
      files: runFiles,
      commands: [
        ['check', 'it'],
        ['check', 'it', '--by', 'key'],
        ['report', 'it'],
        ['report', 'it', '--export', 'chrome-trace'],
        ['replay', 'it', ...out],
        ['replay', '--no-check', 'it/plan.json', ...out],
      ],
    },
    {
      folder: kept,
      files: ['plan.json', 'failure.json'],
      commands: [['replay', 'it', '--bisect']],
      codes: [0, 1, 125],
    },
    {
      folder: kept,
      files: ['plan.json', 'failure.json', 'environment.json'],
      commands: [['corpus', 'add', 'it', '--seeds', '1', '--workers', '1', '--corpus', 'out']],
    },
    {
      folder: join(cwd, 'histories'),
      files: Object.keys(histories),
      commands: [
        ['check', 'it/FILE'],
        ['check', 'it/FILE', '--model', 'cas-register', '--timeout', '2s', '--workers', '1'],
        ['report', 'it/FILE', '--export', 'jsonl'],
        ['report', 'it/FILE', '--export', 'jepsen-edn'],
      ],
    },
    {
      folder: join(cwd, 'corpus'),
      files: ['kept.json'],
      commands: [
        ['corpus', 'list', '--corpus', 'it'],
        ['corpus', 'run', '--corpus', 'it', '--seeds', '2', '--workers', '1'],
        ['replay', 'it/kept.json', ...out],
        ['torture', '--confirm', 'it/kept.json', '--seeds', '2'],
      ],
    },
    {
      folder: campaign,
      files: ['campaign.json', 'blob.json', 'journal.jsonl'],
      commands: [['merge', 'it', '--out', 'out/merged', ...quick]],
    },
    {
      folder: campaign,
      files: ['blob.json'],
      commands: [['torture', ...short, '--seeds', '1', ...quick, ...out, '--trend', 'it']],
    },
    {
      folder: join(cwd, 'config'),
      files: ['c.mjs'],
      commands: [['test', '--dry-run', '--config', 'it/FILE']],
    },
    {
      folder: join(cwd, 'store'),
      files: [
        'experiments/a/experiments.json',
        ...runFiles.map((name) => `run/${name}`),
        ...['campaign.json', 'blob.json', 'journal.jsonl'].map((name) => `campaigns/c/${name}`),
      ],
      commands: [['pages', 'it']],
    },
  ].map((sample) => ({ ...sample, files: sample.files.filter((name) => isThere(sample.folder, name)) }));
}

function isThere(folder: string, name: string): boolean {
  try {
    return readFileSync(join(folder, name)).length > 0;
  } catch {
    return false;
  }
}
