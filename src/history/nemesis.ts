// Reconstructs fault windows from the nemesis events of another tool, using a table of known action names. Users can
// add aliases through the import mapping. Actions with other names are kept, but do not count as faults.

import { type HistoryEvent, isList, isMap, type Value } from './event.js';
import { formatJson } from './json.js';
import type { FaultWindow, OtherAction } from './operation.js';

/** A kind of fault, and the actions that heal it. A fault without any ends together with its injection. */
interface FaultRule {
  readonly kind: string;
  readonly healedBy: readonly string[];
}

type Row = readonly [kind: string, injectedBy: string, healedBy?: string];

/** Suffixes that select what to kill or pause, including the processes of YugabyteDB, TiDB and Dgraph. */
const COMPONENTS = ['all', 'primary', 'leader', 'master', 'tserver', 'pd', 'kv', 'db', 'alpha', 'zero'];

/** The known actions, separated by spaces. The first row of each kind is its default. */
const TABLE: readonly Row[] = [
  [
    'partition',
    'start-partition partition partition-halves partition-random-halves partition-random-node partition-majorities-ring isolate disconnect',
    'stop-partition heal-partition heal connect reconnect',
  ],
  [
    'partition',
    'partition-one partition-majority partition-ring partition-bridge network-partition start-partitioner',
    'stop-partition heal-partition heal heal-network stop-partitioner',
  ],
  ['partition', 'partition-storage', 'heal-storage'],
  ['partition', 'isolate-zk', 'resume-zk'],
  [
    'kill',
    'kill crash crash-node kill-node stop-node start-kill',
    'start restart start-node restart-node resume-node stop-kill',
  ],
  ['pause', 'pause pause-node start-pause suspend', 'resume resume-node stop-pause unpause'],
  [
    'clock',
    'bump bump-clock clock-skew start-skew start-clock-skew',
    'reset reset-clock stop-skew stop-clock-skew',
  ],
  ['clock', 'strobe strobe-clock'],
  ['packet', 'start-packet start-loss slow flaky', 'stop-packet stop-loss fast'],
  ['disk', 'fill-disk', 'free-disk'],
  ['members', 'leave remove-node shrink', 'join add-node grow'],
  [
    'file-corruption',
    'bitflip corrupt-file truncate truncate-file bitflip-file-chunks copy-file-chunks restore-file-chunks',
  ],
  ['wipe', 'wipe'],
  ...COMPONENTS.map((name): Row => ['kill', `kill-${name} stop-${name}`, `start-${name} restart-${name}`]),
  ...COMPONENTS.map((name): Row => ['pause', `pause-${name}`, `resume-${name}`]),
  ...['shuffle-leader', 'shuffle-region', 'random-merge'].map((name): Row => [name, name, `del-${name}`]),
];

/** Actions that heal any fault for which the history has no more specific action. */
const HEALS_ANYTHING = ['stop', 'heal', 'resume', 'recover'];

/** Healing actions that are faults themselves if there is nothing to heal, such as the restart of a running node. */
const STANDALONE_KINDS = new Map([
  ...['restart', 'restart-node'].map((name) => [name, 'kill'] as const),
  ...['join', 'add-node', 'grow'].map((name) => [name, 'members'] as const),
]);

/** Jepsen's classic nemeses all use `start` and `stop`, so only the result identifies the fault. */
const KINDS_BY_RESULT = [
  ['partition', /\b(?:isolated|cut off)\b/i],
  ['pause', /\bpaused\b/i],
  ['kill', /\b(?:killed|stopped)\b/i],
  ['clock', /\b(?:clocks?|time)\b/i],
] as const;

/** Matches results that report that the action had no effect, or may have had none. */
const NO_EFFECT =
  /^(?:no[- ]?target|not[- ]started|do(?:es|ing)? nothing|nothing|noop|no-op|skip|time(?:d|-|out)|fail|error|refused|indeterminate)|already disrupting/i;

const rules = new Map<string, FaultRule>(
  TABLE.flatMap(([kind, injectedBy, healedBy]) =>
    injectedBy.split(' ').map((name) => [name, { kind, healedBy: healedBy?.split(' ') ?? [] }]),
  ),
);
const healingNames = new Set([...HEALS_ANYTHING, ...[...rules.values()].flatMap(({ healedBy }) => healedBy)]);

/** Returns whether a name is in the table, or has the form `start-X` or `stop-X` of a custom fault. */
export const isKnownAction = (name: string): boolean =>
  rules.has(name) || healingNames.has(name) || /^(?:start|stop)-./.test(name);

/** Returns whether the process of an imported event is the nemesis. */
export const isNemesis = (process: Value | undefined): boolean =>
  typeof process === 'string' && /^:?nemesis$/i.test(process);

/** Returns the name of an action. The vector `[:db1 :kill]` of a composed nemesis becomes `db1/kill`. */
export function actionName(f: Value | undefined): string {
  if (isList(f)) return f.map(actionName).join('/');
  return typeof f === 'string' ? f : 'unknown';
}

/** Returns whether a fault was recorded by another tool. */
export const isImportedFault = ({ value }: Pick<FaultWindow, 'value'>): boolean =>
  isMap(value) && 'nemesisAction' in value;

interface Action extends Omit<OtherAction, 'value'> {
  /** Often a target specification, such as `majority`. */
  readonly argument: Value;
  /** Equals `argument` if the history has only one event per action. */
  readonly result: Value;
}

interface InterpretedAction extends Action {
  /** The part of the name up to the last slash. An action only heals faults of the same scope. */
  readonly scope: string;
  /** The rest of the name, in kebab case. */
  readonly verb: string;
  readonly meaning: FaultRule | 'heal' | 'other';
}

/**
 * Pairs nemesis events into actions. Jepsen records two `info` events with the same name per action, and other tools
 * record one. The lengths of runs of equal names reveal which convention a history follows.
 */
function pairActions(events: readonly HistoryEvent[]): Action[] {
  const runs: HistoryEvent[][] = [];
  for (const event of events) {
    const run = runs.at(-1);
    if (run?.[0]?.f === event.f) run.push(event);
    else runs.push([event]);
  }
  // The second event of the last action may be missing.
  const complete = runs.length > 1 ? runs.slice(0, -1) : runs;
  const step = complete.filter(({ length }) => length % 2 === 0).length * 2 >= complete.length ? 2 : 1;
  return runs.flatMap((run) =>
    run.flatMap((first, index) => {
      if (index % step !== 0) return [];
      const last = run[index + step - 1] ?? first;
      const error = last.error ?? first.error;
      const times = { from: first.time, to: last.time };
      return { name: first.f, argument: first.value, result: last.value, ...(error && { error }), ...times };
    }),
  );
}

/** Determines for each action whether it injects a fault, heals faults, or does neither. */
export function interpretActions(actions: readonly Action[]): InterpretedAction[] {
  const parsed = actions.map((action) => {
    const split = action.name.lastIndexOf('/') + 1;
    const verb = action.name
      .slice(split)
      .replace(/([a-z])([A-Z])/g, '$1-$2')
      .replaceAll('_', '-')
      .toLowerCase();
    return { ...action, scope: action.name.slice(0, split), verb };
  });
  const verbs = [...new Set(parsed.map(({ verb }) => verb))];
  const hasKills = verbs.some((verb) => rules.get(verb)?.kind === 'kill');

  function meaningOf({ verb, result, error }: (typeof parsed)[number]): InterpretedAction['meaning'] {
    if (error || (typeof result === 'string' && NO_EFFECT.test(result))) return 'other';
    if (verb === 'start' || verb === 'stop') {
      const text = formatJson(result);
      const [kind] = KINDS_BY_RESULT.find(([, pattern]) => pattern.test(text)) ?? [];
      if (verb === 'stop') return kind === 'kill' ? { kind, healedBy: ['start'] } : 'heal';
      if (kind === undefined && (hasKills || /\b(?:(?:re)?started|running)\b/.test(text))) return 'heal';
      return { kind: kind ?? 'disruption', healedBy: ['stop'] };
    }
    if (healingNames.has(verb)) return 'heal';
    // By Jepsen's convention, `start-X` followed by `stop-X` delimits a fault named X.
    const [, phase, kind = ''] = /^(start|stop)-(.+)$/.exec(verb) ?? [];
    const start = verbs.indexOf(`start-${kind}`);
    if (rules.has(verb) || start < 0 || verbs.indexOf(`stop-${kind}`) < start)
      return rules.get(verb) ?? 'other';
    return phase === 'start' ? { kind, healedBy: [`stop-${kind}`] } : 'heal';
  }
  return parsed.map((action) => ({ ...action, meaning: meaningOf(action) }));
}

/**
 * Returns the faults in the nemesis events of another tool, and the actions that are unknown, failed or had no effect.
 * A fault lasts from the start of the action that injects it to the end of the action that heals it.
 */
export function importFaults(events: readonly HistoryEvent[]): {
  faults: FaultWindow[];
  others: OtherAction[];
} {
  const actions = interpretActions(pairActions(events));
  const healings = new Set(
    actions.filter(({ meaning }) => meaning === 'heal').map(({ scope, verb }) => scope + verb),
  );
  const faults: FaultWindow[] = [];
  const others: OtherAction[] = [];
  /** The faults that have not been healed, each with the nodes that it still affects. */
  const active = new Set<{ window: { kind: string; to: number }; healedBy: string[]; nodes: Set<string> }>();

  function inject(action: InterpretedAction, { kind, healedBy }: FaultRule): boolean {
    const value = faultFields(action, kind);
    // A partition that cuts no links, as in a single-node cluster, is not a fault.
    if (value.links?.length === 0) return false;
    const to = healedBy.length === 0 ? action.to : Infinity;
    const window = { id: `${action.name} ${faults.length + 1}`, kind, value, from: action.from, to };
    faults.push(window);
    const defaults = TABLE.find((row) => row[0] === kind)?.[2]?.split(' ') ?? [];
    const mostSpecific = [healedBy, defaults, HEALS_ANYTHING]
      .map((verbs) => verbs.map((verb) => action.scope + verb))
      .find((names) => names.some((name) => healings.has(name)));
    if (to === Infinity) active.add({ window, healedBy: mostSpecific ?? [], nodes: new Set(value.nodes) });
    return true;
  }

  function heal(action: InterpretedAction): void {
    const matching = [...active].filter(({ healedBy }) => healedBy.includes(action.scope + action.verb));
    for (const fault of matching) {
      // Nodes can be restored one at a time, but a partition is always healed completely.
      const restored = fault.window.kind === 'partition' ? undefined : faultFields(action).nodes;
      for (const node of restored ?? fault.nodes) fault.nodes.delete(node);
      if (fault.nodes.size > 0) continue;
      fault.window.to = action.to;
      active.delete(fault);
    }
    const kind = STANDALONE_KINDS.get(action.verb);
    if (matching.length === 0 && kind !== undefined) inject(action, { kind, healedBy: [] });
  }

  for (const action of actions) {
    const { name, argument, result, error, from, to, meaning } = action;
    if (meaning === 'heal') heal(action);
    else if (meaning === 'other' || !inject(action, meaning)) {
      others.push({ name, value: result ?? argument, ...(error && { error }), from, to });
    }
  }
  return { faults, others };
}

type Links = readonly (readonly [from: string, to: string])[];

/** The `value` of an imported fault. */
type FaultFields = {
  /** Name of the action in the file. */
  readonly nemesisAction: string;
  readonly nodes?: readonly string[];
  /** Directed links that were cut. */
  readonly links?: Links;
  /** Clock offset of each node in milliseconds. */
  readonly offsetsMs?: Value;
  /** The target specification, such as `majority`. */
  readonly shape?: string;
  /** The result or argument of the action, if no nodes could be extracted from it. */
  readonly details?: Value;
};

/** Extracts the affected nodes and links from the argument and result of an action. */
export function faultFields({ name, argument, result }: Action, kind?: string): FaultFields {
  const shape = typeof argument === 'string' && /^[a-z][a-z-]*$/.test(argument) ? argument : undefined;
  const common = { nemesisAction: name, ...(shape !== undefined && { shape }) };
  const links = kind === 'partition' ? (cutLinks(result) ?? cutLinks(argument)) : undefined;
  if (links) return { ...common, links, nodes: [...new Set(links.flat())].sort() };
  const nodes = nodesIn(result) ?? nodesIn(argument);
  const details = result ?? argument;
  if (!nodes) return details === null || details === shape ? common : { ...common, details };
  // The argument of Jepsen's clock nemesis maps each node to its offset.
  const offsets = isMap(argument) ? Object.values(argument) : [];
  const hasOffsets = offsets.length > 0 && offsets.every((offset) => typeof offset === 'number');
  return { ...common, nodes, ...(hasOffsets && { offsetsMs: argument }) };
}

/**
 * Parses a Jepsen grudge, which maps each node to the nodes whose messages it drops. It is either the value itself,
 * `[:isolated grudge]`, or in older versions a string such as `Cut off {:n1 #{:n2}}`.
 */
function cutLinks(value: Value): Links | undefined {
  if (typeof value === 'string') return linksInText(value);
  if (isList(value)) return value[0] === 'isolated' ? linksOfGrudge(value[1]) : undefined;
  const names = isMap(value) ? Object.entries(value).flat(2) : [];
  return names.length > 0 && names.every(isNodeName) ? linksOfGrudge(value) : undefined;
}

function linksOfGrudge(grudge: Value | undefined): Links | undefined {
  if (!isMap(grudge)) return undefined;
  const isNames = (value: Value): boolean => isList(value) && value.every((name) => typeof name === 'string');
  if (!Object.values(grudge).every(isNames)) return undefined;
  return Object.entries(grudge).flatMap(([node, dropped]) =>
    (dropped as string[]).map((from) => [from, node] as const),
  );
}

function linksInText(text: string): Links | undefined {
  if (!/^\s*cut off\b/i.test(text)) return undefined;
  const links = [...text.matchAll(/([\w.-]{1,200})"?\s+#?[{[(]([^{}[\]()]*)[}\])]/g)].flatMap(
    ([, node = '', dropped = '']) => (dropped.match(/[\w.-]+/g) ?? []).map((from) => [from, node] as const),
  );
  return links.length > 0 || /\{\s*\}/.test(text) ? links : undefined;
}

/** Returns the nodes in a value that is a node, a list of nodes, or a map keyed by node. */
function nodesIn(value: Value): readonly string[] | undefined {
  if (!isMap(value)) {
    const nodes = (isList(value) ? value : [value]).map((item) => (isMap(item) ? item['node'] : item));
    return nodes.length > 0 && nodes.every(isNodeName) ? [...new Set(nodes)] : undefined;
  }
  const listed = nodesIn(value['nodes'] ?? value['node'] ?? null);
  if (listed) return listed;
  const entries = Object.entries(value);
  const isPerNode = entries.every(([name, item]) => isNodeName(name) || isNodeStatus(item));
  return isPerNode && entries.length > 0 ? Object.keys(value) : undefined;
}

/** Distinguishes host names, such as `n1`, `10.0.0.3` or `db.example.org`, from keywords such as `majority`. */
const isNodeName = (name: Value | undefined): name is string =>
  typeof name === 'string' && /^[\w.:-]+$/.test(name) && /[A-Za-z]\w*\d|\d\.\d|\w\.\w/.test(name);

/** Returns whether a value is the result for one node, such as `:killed` or `[:resumed "java"]`. */
function isNodeStatus(value: Value): boolean {
  const status = isList(value) ? value[0] : value;
  return (
    typeof status === 'string' &&
    /\b(?:killed|stopped|paused|resumed|(?:re)?started|running|(?:dis)?connected)\b/.test(status)
  );
}
