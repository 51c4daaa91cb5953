import { describe, expect, test } from 'vitest';
import { formatEdnEvent } from '../../src/history/formats/edn.js';
import { parseEvents } from '../../src/history/formats/import.js';
import { formatEvent, parseEvent } from '../../src/history/formats/jsonl.js';
import { pair } from '../../src/history/pair.js';

/**
 * Returns the faults of a nemesis, each as `kind from–to nodes`, and the names of its other actions. Each line has `f`
 * and a value in EDN; its number is its time.
 */
function imported(...lines: readonly string[]) {
  const text = lines.map((line, index) => {
    const [, f, value] = /^(\S+) ?(.*)$/.exec(line) ?? [];
    return `{:process :nemesis, :type :info, :f :${f}, :value ${value || 'nil'}, :time ${index}}`;
  });
  return summary([...parseEvents(text.join('\n'), 'edn')]);
}

function summary(events: Parameters<typeof pair>[0]) {
  const { faults, otherActions = [] } = pair(events);
  return {
    faults: faults.map(({ kind, value, from, to }) => {
      const { nodes } = value as { readonly nodes?: readonly string[] };
      return [kind, `${from}–${Number.isFinite(to) ? to : ''}`, ...(nodes ?? [])].join(' ');
    }),
    others: otherActions.map(({ name }) => name),
  };
}

const isolated = '[:isolated {"n1" #{"n2" "n3"}, "n2" #{"n1"}, "n3" #{"n1"}}]';

describe("the faults of Jepsen's nemeses", () => {
  test.each([
    [
      'a partition of jepsen.nemesis.combined',
      [
        'start-partition :majority',
        `start-partition ${isolated}`,
        'stop-partition',
        'stop-partition :network-healed',
      ],
      ['partition 0–3 n1 n2 n3'],
    ],
    [
      'a partitioner with the actions start and stop',
      ['start', `start ${isolated}`, 'stop', 'stop :network-healed', 'start', `start ${isolated}`],
      ['partition 0–3 n1 n2 n3', 'partition 4– n1 n2 n3'],
    ],
    [
      'the partitioner of older Jepsen versions',
      [
        'stop',
        'stop "fully connected"',
        'start',
        'start "Cut off {:n1 #{:n2}, :n2 #{:n1}}"',
        'stop',
        'stop "fully connected"',
      ],
      ['partition 2–5 n1 n2'],
    ],
    [
      'processes that are killed and started',
      ['kill :one', 'kill {"n2" :killed}', 'start :all', 'start {"n1" :already-running, "n2" :started}'],
      ['kill 0–3 n2'],
    ],
    [
      'processes that are paused and resumed while others are killed',
      [
        'pause :one',
        'pause {"n1" :paused}',
        'kill :all',
        'kill {"n1" "", "n2" ""}',
        'resume :all',
        'resume {"n1" :resumed, "n2" :resumed}',
        'start :all',
        'start {"n1" "", "n2" ""}',
      ],
      ['pause 0–5 n1', 'kill 2–7 n1 n2'],
    ],
    [
      'hammer-time with the actions start and stop',
      ['start', 'start {"n3" [:paused "java"]}', 'stop', 'stop {"n3" [:resumed "java"]}'],
      ['pause 0–3 n3'],
    ],
    [
      'a killer with the actions start and stop, and keywords as nodes',
      ['start', 'start {:n1 [:killed "etcd"]}', 'stop', 'stop {:n1 [:restarted "etcd"]}'],
      ['kill 0–3 n1'],
    ],
    [
      'processes that are stopped and started',
      ['stop', 'stop {"n1" :stopped}', 'start', 'start {"n1" :started}'],
      ['kill 0–3 n1'],
    ],
    [
      'clock skew, which lasts until a reset',
      [
        'check-clock-offsets',
        'check-clock-offsets',
        'bump-clock {"n1" 500, "n2" -32}',
        'bump-clock {"n1" 500, "n2" -32}',
        'reset-clock ["n1"]',
        'reset-clock ["n1"]',
        'reset-clock ["n2"]',
        'reset-clock ["n2"]',
      ],
      ['clock 2–7 n1 n2'],
      ['check-clock-offsets'],
    ],
    [
      'clocks of jepsen.nemesis.time, and a strobe, which ends by itself',
      [
        'strobe {"n1" {:delta 8, :period 2, :duration 3}}',
        'strobe {"n1" {:delta 8, :period 2, :duration 3}}',
        'bump {"n2" 4}',
        'bump {"n2" 4}',
        'reset',
        'reset',
      ],
      ['clock 0–1 n1', 'clock 2–5 n2'],
    ],
    [
      'packets',
      ['start-packet [:all {:delay {}}]', 'start-packet [:shaped {}]', 'stop-packet', 'stop-packet'],
      ['packet 0–3'],
    ],
    [
      'file corruption, which is never healed',
      [
        'bitflip {"n1" {:file "/data", :probability 0.01}}',
        'bitflip {"n1" {:file "/data/a", :probability 0.01}}',
        'truncate {"n2" {:file "/a", :drop 64}}',
        'truncate {"n2" {:file "/a", :drop 64}}',
        'copy-file-chunks [{:node "n2", :file "/a"}]',
        'copy-file-chunks {"n2" []}',
      ],
      ['file-corruption 0–1 n1', 'file-corruption 2–3 n2', 'file-corruption 4–5 n2'],
    ],
    [
      'members that leave and join',
      ['leave "n2"', 'leave "n2"', 'join "n2"', 'join "n2"', 'join "n4"', 'join "n4"'],
      ['members 0–3 n2', 'members 4–5 n4'],
    ],
    [
      'combined packages, with start-kill and stop-kill',
      [
        'start-kill',
        'start-kill {"n1" ""}',
        'start-partition :one',
        `start-partition ${isolated}`,
        'stop-kill',
        'stop-kill',
        'stop-partition',
        'stop-partition',
      ],
      ['kill 0–5 n1', 'partition 2–7 n1 n2 n3'],
    ],
    [
      'a killer combined with a partitioner that uses start and stop',
      ['kill', 'kill {"n1" :killed}', 'start', `start ${isolated}`, 'stop', 'stop :network-healed'],
      ['kill 0–5 n1', 'partition 2–5 n1 n2 n3'],
    ],
  ])('%s', (_name, lines, faults, others: readonly string[] = []) => {
    expect(imported(...lines)).toEqual({ faults, others });
  });
});

describe('the faults of other known nemeses', () => {
  test.each([
    [
      [
        'kill-master',
        'kill-master',
        'pause-tserver',
        'pause-tserver',
        'start-tserver',
        'start-tserver',
        'start-master',
        'start-master',
        'resume-tserver',
        'resume-tserver',
      ],
      ['kill 0–7', 'pause 2–9'],
    ],
    [['stop-node "n1"', 'stop-node "n1"', 'start-node', 'start-node'], ['kill 0–3 n1']],
    [['stop-pd', 'stop-pd', 'start-pd', 'start-pd'], ['kill 0–3']],
    [
      [
        'partition-storage ["n1"]',
        'partition-storage ["n1"]',
        'partition-halves',
        'partition-halves',
        'heal-storage',
        'heal-storage',
        'heal',
        'heal',
      ],
      ['partition 0–5 n1', 'partition 2–7'],
    ],
    [
      ['partition-halves', 'partition-halves', 'kill', 'kill', 'heal', 'heal'],
      ['partition 0–5', 'kill 2–5'],
    ],
    [
      [
        'isolate-zk',
        'isolate-zk',
        'kill-node',
        'kill-node',
        'resume-node',
        'resume-node',
        'resume-zk',
        'resume-zk',
      ],
      ['partition 0–7', 'kill 2–5'],
    ],
    [
      ['disconnect :one', 'disconnect {"n1" :disconnected}', 'connect', 'connect {"n1" :connected}'],
      ['partition 0–3 n1'],
    ],
    [['fill-disk', 'fill-disk', 'free-disk', 'free-disk'], ['disk 0–3']],
    [['startSkew', 'startSkew', 'stopSkew', 'stopSkew'], ['clock 0–3']],
    [['start-chaos', 'start-chaos', 'stop-chaos', 'stop-chaos'], ['chaos 0–3']],
    [
      ['shuffle-leader', 'shuffle-leader', 'del-shuffle-leader', 'del-shuffle-leader'],
      ['shuffle-leader 0–3'],
    ],
    [['start', 'start', 'stop', 'stop'], ['disruption 0–3']],
    [
      ['restart', 'restart', 'restart-node "n1"', 'restart-node "n1"'],
      ['kill 0–1', 'kill 2–3 n1'],
    ],
    [['kill', 'kill', 'restart', 'restart'], ['kill 0–3']],
    [['start "killed db on client \'a\'"', 'stop "recovered db"'], ['kill 0–1']],
    [['start "changed the time of all clients"', 'stop "reset the time"'], ['clock 0–1']],
  ])('%j', (lines, faults) => {
    expect(imported(...lines).faults).toEqual(faults);
  });
});

test('an action that is unknown, failed or had no effect is kept, but is not a fault', () => {
  expect(
    imported('compact', 'compact', 'verify-split {"n1" 3}', 'verify-split {"n1" 3}', 'start-workload'),
  ).toEqual({
    faults: [],
    others: ['compact', 'verify-split', 'start-workload'],
  });
  expect(imported('start', 'start :no-target', 'stop', 'stop :not-started').faults).toEqual([]);
  expect(
    imported('kill', 'kill :timeout', 'start-partition', 'start-partition [:isolated {"n1" #{}}]'),
  ).toEqual({
    faults: [],
    others: ['kill', 'start-partition'],
  });
  const failed = [
    ...parseEvents(
      `{:process :nemesis :type :info :f :kill :time 1} {:process :nemesis :type :info :f :kill :time 2 :error "indeterminate: no ssh"}`,
      'edn',
    ),
  ];
  expect(pair(failed)).toMatchObject({
    faults: [],
    otherActions: [{ name: 'kill', from: 1, to: 2, error: { text: 'indeterminate: no ssh' } }],
  });
});

test('aliases map unknown names to known actions', () => {
  const csv = 'process,type,f,time\nnemesis,info,nuke,1\nnemesis,info,revive,2\n';
  const mapping = { aliases: { kill: ['nuke'], start: ['revive'] } };
  expect(summary([...parseEvents(csv, 'csv')])).toEqual({ faults: [], others: ['nuke', 'revive'] });
  expect(summary([...parseEvents(csv, 'csv', { mapping })])).toEqual({ faults: ['kill 1–2'], others: [] });
});

test('an action may be recorded only once', () => {
  expect(
    imported('start-partition :one', 'stop-partition', 'kill {"n1" :killed}', 'start :all', 'kill "n2"')
      .faults,
  ).toEqual(['partition 0–1', 'kill 2–3 n1', 'kill 4– n2']);
});

test('a partition lists the links that it cuts', () => {
  const [event] = parseEvents(
    '{:process :nemesis :type :info :f :start-partition :value [:isolated {"n1" ["n2"]}]}',
    'edn',
  );
  expect(pair(event ? [event] : []).faults).toMatchObject([
    { value: { nemesisAction: 'start-partition', links: [['n2', 'n1']] } },
  ]);
});

describe('nemesis events in other formats', () => {
  const faults = ['partition 10–40 n1 n2'];

  test('logs, in which a keyword value is not an error', () => {
    const log = [
      ':nemesis :info :start-partition :majority',
      ':nemesis :info :start-partition [:isolated_{"n1"_["n2"]}]',
      ':nemesis :info :stop-partition nil',
      ':nemesis :info :stop-partition :network-healed',
    ];
    const text = log
      .map((line) => `INFO  jepsen.util - ${line.replaceAll(' ', '\t').replaceAll('_', ' ')}`)
      .join('\n');
    expect(summary([...parseEvents(text, 'jepsen-log')])).toEqual({
      faults: ['partition 0–3 n1 n2'],
      others: [],
    });
  });

  test('JSON', () => {
    const event = (f: string, time: number, value: unknown) => ({
      process: 'nemesis',
      type: 'info',
      f,
      time,
      value,
    });
    const events = [
      event('start-partition', 10, 'majority'),
      event('start-partition', 20, ['isolated', { n1: ['n2'] }]),
      event('stop-partition', 30, null),
      event('stop-partition', 40, 'network-healed'),
    ];
    expect(summary([...parseEvents(JSON.stringify(events), 'json')]).faults).toEqual(faults);
    expect(
      summary(events.map((event, index) => parseEvent(JSON.stringify(event), index + 1))).faults,
    ).toEqual(faults);
  });

  test('CSV with events', () => {
    const csv =
      'process,type,f,value,time\n:nemesis,info,start-partition,,10\nnemesis,info,start-partition,"[""isolated"",{""n1"":[""n2""]}]",20\n' +
      'Nemesis,info,stop-partition,,30\nnemesis,info,stop-partition,,40\n';
    expect(summary([...parseEvents(csv, 'csv')]).faults).toEqual(faults);
  });

  test('CSV with operation rows: a fault lasts from its start to its end', () => {
    const csv =
      'process,f,value,start,end\n0,write,1,5,50\nnemesis,partition,n1,10,40\nnemesis,kill,n2,20,30\nnemesis,pause,n2,60,\n';
    expect(summary([...parseEvents(csv, 'csv')]).faults).toEqual([
      'partition 10–40 n1',
      'kill 20–30 n2',
      'pause 60– n2',
    ]);
  });

  test('a vector of keywords as a name', () => {
    const events = parseEvents(
      '[{:process :nemesis :type :info :f [:db1 :kill]} {:process :nemesis :type :info :f [:db1 :start]}]',
      'edn',
    );
    expect(summary([...events]).faults).toEqual(['kill 0–1']);
  });

  test('native faults round-trip through EDN', () => {
    const value = { id: 'kill-1', kind: 'kill', nodes: ['n1'] };
    const own = [
      { index: 0, process: 'nemesis', type: 'info', f: 'inject', value, time: 10 },
      {
        index: 1,
        process: 'nemesis',
        type: 'info',
        f: 'heal',
        value: { id: 'kill-1', kind: 'kill' },
        time: 20,
      },
    ] as const;
    const edn = own.map((event) => formatEdnEvent(event, { isKeyed: false })).join('\n');
    expect(pair(parseEvents(edn, 'edn'))).toEqual(pair(own));
    expect(pair(own).faults).toEqual([{ id: 'kill-1', kind: 'kill', value, from: 10, to: 20 }]);
    expect(own.map(formatEvent)).toEqual([...parseEvents(edn, 'edn')].map(formatEvent));
  });
});

test.each([
  ['kill-primary', 'start-primary', 'kill'],
  ['crash-node', 'restart-node', 'kill'],
  ['pause-all', 'resume-all', 'pause'],
  ['partition-ring', 'stop-partition', 'partition'],
  ['network-partition', 'heal-network', 'partition'],
  ['clock-skew', 'reset-clock', 'clock'],
])('%s and %s delimit a fault of the kind %s', (inject, heal, kind) => {
  expect(imported(inject, inject, heal, heal).faults).toEqual([`${kind} 0–3`]);
});
