import type { HistoryEvent, Value } from '../../event.js';
import type { FaultWindow, OtherAction } from '../../operation.js';
import { actionsOf, type NemesisAction } from './action.js';
import { type Meaning, Meanings } from './meaning.js';
import { targetsOf } from './targets.js';

type Ending = Extract<Meaning, { does: 'end' }>;
type Beginning = Extract<Meaning, { does: 'begin' }>;

interface Open {
  readonly window: { -readonly [Field in keyof FaultWindow]: FaultWindow[Field] };
  readonly meaning: Beginning;
  /** Nodes that have not been restored yet; empty if the file does not name them. */
  readonly nodes: Set<string>;
}

/**
 * Finds the faults that a nemesis of another tool injected, by the names of Jepsen's nemeses and by common words. A
 * fault lasts from the beginning of the action that injects it to the end of the one that heals it. A bumped clock
 * lasts until it is reset. A fault without an end, such as a flipped bit, lasts as long as its own action. Actions that
 * are not understood, failed, or found nothing to do are returned as other actions.
 * @param events the nemesis' events alone, in order
 */
export function faultsOfNemesis(events: readonly HistoryEvent[]): {
  readonly faults: readonly FaultWindow[];
  readonly others: readonly OtherAction[];
} {
  const actions = actionsOf(events);
  const meanings = new Meanings(actions);
  const told = actions.map((action) => ({ action, meaning: meanings.of(action) }));
  const endings = told.flatMap(({ meaning }) => (meaning.does === 'end' ? [meaning] : []));
  const faults: Open[] = [];
  const others: OtherAction[] = [];
  for (const { action, meaning } of told) {
    if (meaning.does === 'begin') {
      const fault = begun(action, meaning, faults.length);
      if (isNoCut(fault)) others.push(other(action));
      else faults.push(fault);
    } else if (meaning.does === 'end') {
      const ended = faults.filter(({ window, meaning: fault }) => {
        const fit = fitOf(meaning, fault);
        return window.to === Infinity && fit > 0 && endings.every((ending) => fitOf(ending, fault) <= fit);
      });
      for (const fault of ended) heal(fault, action);
      if (ended.length === 0 && meaning.otherwise !== undefined) {
        const kind = { does: 'begin', kind: meaning.otherwise, about: meaning.about, isOver: true } as const;
        faults.push(begun(action, kind, faults.length));
      }
    } else others.push(other(action));
  }
  return { faults: faults.map(({ window }) => window), others };
}

function begun(action: NemesisAction, meaning: Beginning, number: number): Open {
  const { name, from, to } = action;
  const targets = targetsOf(action, meaning.kind);
  const window = {
    id: `${name} ${number + 1}`,
    kind: meaning.kind,
    value: { called: name, ...targets } as Value,
    from,
    to: meaning.isOver ? to : Infinity,
  };
  return { window, meaning, nodes: new Set(targets.nodes) };
}

/** Returns whether a partition cuts no link, as in a cluster of one node. */
const isNoCut = ({ window }: Open): boolean => {
  const { links } = window.value as { readonly links?: readonly Value[] };
  return links?.length === 0;
};

/**
 * Returns how well an action that ends faults fits one of them; 0 if it does not. A fault is ended by the actions of
 * the file that fit it best: `start` ends what `kill` did, and `heal` only does so if the file has no action that
 * starts nodes.
 */
function fitOf({ kinds, about, isGeneral }: Ending, fault: Beginning): number {
  const shared = about.filter((word) => fault.about.includes(word)).length;
  if (shared === 0 && about.length > 0 && fault.about.length > 0) return 0;
  const isOfKind = kinds.includes(fault.kind);
  if (!isOfKind && !isGeneral && shared === 0) return 0;
  const isSame = shared === about.length && shared === fault.about.length;
  return 1 + (isOfKind ? 3 : 0) + (isSame ? 2 : shared > 0 ? 1 : 0);
}

/** Heals a fault, or a part of it: nodes may be restored one by one, but links are healed all at once. */
function heal({ window, nodes }: Open, action: NemesisAction): void {
  const back = window.kind === 'partition' ? undefined : targetsOf(action).nodes;
  for (const node of back ?? nodes) nodes.delete(node);
  if (nodes.size === 0) window.to = action.to;
}

const other = ({ name, asked, result, error, from, to }: NemesisAction): OtherAction => ({
  name,
  value: result ?? asked,
  ...(error && { error }),
  from,
  to,
});

/** Returns whether a fault comes from another tool's nemesis, which has its own name for it. */
export const isFromElsewhere = ({ value }: Pick<FaultWindow, 'value'>): boolean =>
  typeof value === 'object' && value !== null && 'called' in value;
