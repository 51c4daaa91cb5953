import type { KnownFaults } from '../api/fault.js';
import type { Plan, PlannedOperation } from '../api/plan.js';
import type { Value } from '../history/event.js';
import { type Edit, keysOf, mapOperations, withoutNode, withoutWindow } from './edit-plan.js';

/** Suggests target options for another number of nodes, the likeliest to work first. */
export type OptionsFor = (plan: Plan, nodes: number) => readonly Plan['options'][];

/** Suggests simpler target options for a plan, each with one option changed. */
export type SimplerOptions = (plan: Plan) => readonly Plan['options'][];

/** Facts about targets and faults that cuts need. */
export interface AboutTarget {
  readonly optionsFor: OptionsFor;
  readonly simplerOptions: SimplerOptions;
  /** Where faults are looked up; by default among those that come with splitbrain. */
  readonly known: KnownFaults;
}

/**
 * Number of parts into which large cuts divide a plan. Smaller parts hold so little that cutting single things does as
 * well.
 */
const EIGHTHS = 8;

/** Suggests cuts of one kind for a plan. */
export type ReductionPass = (plan: Plan) => Iterable<Edit>;

/** Cuts that remove an eighth or more: few enough to try each on many neighbours. */
export function coarseReductions({
  optionsFor,
  simplerOptions,
  known,
}: AboutTarget): readonly ReductionPass[] {
  return [
    windowCuts,
    optionCuts(simplerOptions),
    (plan) => keyCuts(plan, EIGHTHS),
    (plan) => clientCuts(plan, EIGHTHS),
    (plan) => operationCuts(plan, EIGHTHS),
    (plan) => faultCuts(plan, EIGHTHS),
    nodeCuts(optionsFor, known),
  ];
}

/**
 * All cuts, from large to small: halves, then quarters, and so on to single things (Zeller and Hildebrandt, "Simplifying
 * and isolating failure-inducing input", TSE 2002).
 */
export function allReductions({ optionsFor, simplerOptions, known }: AboutTarget): readonly ReductionPass[] {
  return [
    windowCuts,
    optionCuts(simplerOptions),
    keyCuts,
    clientCuts,
    operationCuts,
    // After the operations: without faults, only a plan with many operations has the luck to fail.
    faultCuts,
    nodeCuts(optionsFor, known),
    clientMerges,
    pairCuts,
  ];
}

/** Simplifies the target's options: what they make happen sooner shows in fewer operations. */
function optionCuts(simplerOptions: SimplerOptions): ReductionPass {
  return function* (plan) {
    const { length } = simplerOptions(plan);
    // Each successful cut leaves fewer options to simplify.
    for (let i = 0; i < length; i++) {
      yield (now) => {
        const options = simplerOptions(now)[i];
        return options && { ...now, options };
      };
    }
  };
}

/** Removes windows of time, from late to early, so that a cut does not move the ones that follow. */
function* windowCuts({ timeLimitMs }: Plan): Iterable<Edit> {
  for (let parts = 2; parts <= EIGHTHS; parts *= 2) {
    for (let part = parts - 1; part >= 0; part--) {
      const [fromMs, toMs] = [(timeLimitMs * part) / parts, (timeLimitMs * (part + 1)) / parts];
      yield (plan) => (toMs <= plan.timeLimitMs ? withoutWindow(plan, fromMs, toMs) : undefined);
    }
  }
}

const faultCuts = ({ faults }: Plan, mostParts?: number): Iterable<Edit> =>
  cutsOf(
    faults.map(({ id }) => id),
    (plan, gone) => ({ ...plan, faults: plan.faults.filter(({ id }) => !gone.has(id)) }),
    mostParts,
  );

const clientCuts = ({ clients }: Plan, mostParts?: number): Iterable<Edit> =>
  cutsOf(
    clients.map(({ operations }) => operations[0]),
    (plan, gone) => ({ ...plan, clients: plan.clients.filter(({ operations }) => !gone.has(operations[0])) }),
    mostParts,
  );

const keyCuts = ({ keys }: Plan, mostParts?: number): Iterable<Edit> =>
  cutsOf(
    keys,
    (plan, gone) => {
      const kept = plan.keys.filter((key) => !gone.has(key));
      if (kept.length === 0) return undefined;
      const fewer = mapOperations(plan, (operation) => withoutKeys(operation, plan.keys, gone));
      return { ...fewer, keys: kept };
    },
    mostParts,
  );

/** Removes operations, ordered by time over all clients. */
const operationCuts = ({ clients }: Plan, mostParts?: number): Iterable<Edit> =>
  cutsOf(
    clients.flatMap(({ operations }) => operations).sort((a, b) => a.atMs - b.atMs),
    (plan, gone) => mapOperations(plan, (operation) => (gone.has(operation) ? undefined : operation)),
    mostParts,
  );

/** Maximum number of operations for which pairs of them are tried. */
const FEW = 16;

/**
 * Removes pairs of operations: two that only work together, such as a write and the read of it, cannot be removed one by
 * one.
 */
function* pairCuts({ clients }: Plan): Iterable<Edit> {
  const operations = clients.flatMap((client) => client.operations);
  if (operations.length > FEW) return;
  for (const [index, one] of operations.entries()) {
    for (const other of operations.slice(index + 1)) {
      yield (plan) =>
        mapOperations(plan, (operation) =>
          operation === one || operation === other ? undefined : operation,
        );
    }
  }
}

/** Removes nodes, the last first, because the nodes after a removed one are renamed. */
function nodeCuts(optionsFor: OptionsFor, known: KnownFaults) {
  return function* ({ nodes }: Plan): Iterable<Edit> {
    for (const node of [...nodes].reverse()) {
      // The number of options to choose from is known only when the cut is made.
      for (let choice = 0; choice < MAX_OPTIONS; choice++) {
        yield (plan) => {
          if (plan.nodes.length < 2 || !plan.nodes.includes(node)) return undefined;
          const options = optionsFor(plan, plan.nodes.length - 1)[choice];
          return options && { ...withoutNode(plan, node, known), options };
        };
      }
    }
  };
}

const MAX_OPTIONS = 3;

/** Moves all operations of one client to another. */
function* clientMerges({ clients }: Plan): Iterable<Edit> {
  for (let from = clients.length - 1; from > 0; from--) {
    for (let to = 0; to < from; to++) {
      const [giver, taker] = [clients[from]?.operations[0], clients[to]?.operations[0]];
      yield (plan) => {
        const giving = plan.clients.find(({ operations }) => operations[0] === giver);
        const taking = plan.clients.find(({ operations }) => operations[0] === taker);
        if (!giving || !taking || giving === taking || giving.user !== taking.user) return undefined;
        const operations = [...taking.operations, ...giving.operations].sort((a, b) => a.atMs - b.atMs);
        // A conditional operation must still follow the operation whose result it depends on.
        const isSeparated = [taking, giving].some(({ operations: own }) =>
          own.some(
            (operation, index) =>
              operation.ifFound && operations[operations.indexOf(operation) - 1] !== own[index - 1],
          ),
        );
        if (isSeparated) return undefined;
        return {
          ...plan,
          clients: plan.clients.flatMap((client) =>
            client === giving ? [] : [client === taking ? { ...taking, operations } : client],
          ),
        };
      };
    }
  }
}

/** Removes time in which nothing happens: before, between and after operations and faults. */
export function* gapReductions(plan: Plan): Iterable<Edit> {
  const moments = new Set([0, plan.timeLimitMs]);
  for (const { operations } of plan.clients) for (const { atMs } of operations) moments.add(atMs);
  for (const { atMs, durationMs } of plan.faults) moments.add(atMs).add(atMs + durationMs);
  const sorted = [...moments].sort((a, b) => a - b);
  for (let i = sorted.length - 1; i > 0; i--) {
    const [before, after] = [sorted[i - 1] as number, sorted[i] as number];
    for (const share of [0, 0.5, 0.75]) {
      // The window begins just after the operation or fault at its beginning.
      const fromMs = before + Math.max(before === 0 ? 0 : 0.001, (after - before) * share);
      yield (now) =>
        after - fromMs > 1 && after <= now.timeLimitMs ? withoutWindow(now, fromMs, after) : undefined;
    }
  }
}

/**
 * Removes halves of a list, then quarters, and so on to single things, but divides it into at most `mostParts`. It works
 * from the end, because less depends on later things.
 */
function* cutsOf<T>(
  things: readonly T[],
  without: (plan: Plan, gone: ReadonlySet<T>) => Plan | undefined,
  mostParts = Infinity,
): Iterable<Edit> {
  const least = Math.max(1, things.length / mostParts);
  for (let size = things.length; size >= least; size = size === 1 ? 0 : Math.ceil(size / 2)) {
    for (let end = things.length; end > 0; end -= size) {
      const gone = new Set(things.slice(Math.max(0, end - size), end));
      yield (plan) => without(plan, gone);
    }
  }
}

function withoutKeys(
  operation: PlannedOperation,
  keys: readonly string[],
  gone: ReadonlySet<string>,
): PlannedOperation | undefined {
  const named = keysOf(operation, keys);
  if (!named.some((key) => gone.has(key))) return operation;
  const { value } = operation;
  const isTogether =
    operation.key === undefined && value !== null && typeof value === 'object' && !Array.isArray(value);
  if (!isTogether || named.every((key) => gone.has(key))) return undefined;
  const kept = Object.entries(value as Record<string, Value>).filter(([key]) => !gone.has(key));
  const trimmed = { ...operation, value: Object.fromEntries(kept) };
  // A transfer names its accounts in its fields' values, and cannot do without one of them.
  return keysOf(trimmed, keys).some((key) => gone.has(key)) ? undefined : trimmed;
}
