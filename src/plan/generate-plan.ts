import fc, { type Arbitrary } from 'fast-check';
import type { Fault, KnownFaults } from '../api/fault.js';
import {
  type ClockPlan,
  type DiskPlan,
  latencyPolicies,
  type NetworkPlan,
  type Plan,
  type PlannedClient,
  type PlannedFault,
  type PlannedOperation,
  type PlanSettings,
} from '../api/plan.js';
import { nodesByRegion } from '../api/regions.js';
import { requirementsIn } from '../api/verdict.js';
import type { OperationDraft, StepDraft } from '../api/workload.js';
import { stream } from '../base/random.js';

/** The input of `generatePlan`: everything in a plan that is not drawn, and how to draw operations. */
export interface PlanRequest
  extends
    PlanSettings,
    Omit<Plan, 'version' | 'clients' | 'faults' | 'network' | 'clocks' | 'disk' | 'settings'> {
  /** Minimum number of nodes with which the target keeps working; undefined where it does not say. */
  readonly quorum?: number;
  /** Where faults are looked up; by default among those that come with splitbrain. */
  readonly known: KnownFaults;
  /** Draws the next step of a client. */
  readonly step: (client: number) => Arbitrary<StepDraft>;
  /** Names the user whose device a client is; absent where clients do not belong to users. */
  readonly userOf?: (client: number) => string;
}

/** Returns a random stream of its own for a part of the plan, so that the part does not depend on other draws. */
const randomFor = (seed: string, label: string): fc.Random =>
  new fc.Random(stream(seed, `plan/${label}`).generator);

const draw = <T>(arbitrary: Arbitrary<T>, random: fc.Random): T =>
  arbitrary.generate(random, undefined).value;

/**
 * Draws one thing after the other, until there are `most` or `take` returns false. The draws are those of an array of
 * records of fast-check, so that seeds keep their plans: one for the length, and one after each record. But nothing is
 * drawn that comes after the end of the run.
 */
function drawSeveral(random: fc.Random, most: number, take: () => boolean): void {
  random.nextInt(most, most);
  for (let count = 0; count < most && take(); count++) random.nextInt(0, 1);
}

const isSeveral = (step: StepDraft): step is readonly OperationDraft[] => Array.isArray(step);

function drawClient(request: PlanRequest, client: number): PlannedClient {
  const { seed, timeLimitMs, concurrency, nodes, rate } = request;
  // Pauses are uniform, with the mean that gives the requested rate, and in whole microseconds, so that times in the plan
  // stay short.
  const meanUs = Math.max(1, Math.round((concurrency / rate) * 1e6));
  const endUs = timeLimitMs * 1000;
  const random = randomFor(seed, `client/${client}`);
  const steps = request.step(client);
  const operations: PlannedOperation[] = [];
  let atUs = 0;
  drawSeveral(random, Math.ceil(endUs / meanUs), () => {
    const gapUs = random.nextInt(0, 2 * meanUs);
    const step = draw(steps, random);
    const drafts = isSeveral(step) ? step : [step];
    // A step of several operations gets the time of as many.
    atUs += gapUs * drafts.length;
    for (const { f, key, node, value = null, afterMs = 0, ifFound } of drafts) {
      atUs += afterMs * 1000;
      if (atUs >= endUs) return false;
      const unique = operations.length * concurrency + client + 1;
      const given = typeof value === 'function' ? value(unique) : value;
      const [atMs, name] = [atUs / 1000, nodes[node] as string];
      const operation =
        key === undefined
          ? { atMs, node: name, f, value: given }
          : { atMs, node: name, f, key, value: given };
      operations.push(ifFound ? { ...operation, ifFound } : operation);
    }
    return true;
  });
  return { ...(request.userOf && { user: request.userOf(client) }), operations };
}

/** Returns the nodes of each place; undefined if they have none. */
const placed = ({ regions }: PlanRequest): readonly (readonly string[])[] | undefined =>
  regions && nodesByRegion(regions);

/** Draws a fault that strikes once, when the clients have finished; none where the target needs all of its nodes. */
function drawLastFault(request: PlanRequest, kind: string, durationMs: number): PlannedFault[] {
  const { seed, nodes, timeLimitMs: atMs, quorum = nodes.length, known } = request;
  if (quorum >= nodes.length) return [];
  const fields = draw(
    known.fault(kind).draw(nodes, quorum, placed(request)),
    randomFor(seed, `faults/${kind}`),
  );
  return [{ id: `${kind}-1`, kind, atMs, durationMs, ...fields }];
}

/** The last arbitrary of each fault, and the nodes that it is for. The seeds of a campaign share it. */
const lastMade = new WeakMap<
  object,
  { readonly where: string; readonly fields: ReturnType<Fault['draw']> }
>();

function fieldsOf(
  fault: Fault,
  nodes: readonly string[],
  regions: ReturnType<typeof placed>,
): ReturnType<Fault['draw']> {
  const where = JSON.stringify([nodes, regions]);
  let made = lastMade.get(fault);
  if (made?.where !== where)
    lastMade.set(fault, (made = { where, fields: fault.draw(nodes, undefined, regions) }));
  return made.fields;
}

/** Draws the faults of one kind, one after the other. Faults of different kinds may overlap. */
function drawFaults(request: PlanRequest, kind: string): PlannedFault[] {
  const { seed, nodes, timeLimitMs, faultIntervalMs, faultDurationMs, known } = request;
  const { atEnd } = known.fault(kind);
  if (atEnd) return drawLastFault(request, kind, atEnd.durationMs);
  const random = randomFor(seed, `faults/${kind}`);
  const around = (mean: number): number => random.nextInt(Math.round(mean / 5), Math.round((mean * 9) / 5));
  const details = fieldsOf(known.fault(kind), nodes, placed(request));
  const most = Math.ceil(timeLimitMs / ((faultIntervalMs + faultDurationMs) / 5)) + 1;
  const faults: PlannedFault[] = [];
  let atMs = 0;
  drawSeveral(random, most, () => {
    atMs += around(faultIntervalMs);
    if (atMs >= timeLimitMs) return false;
    const durationMs = around(faultDurationMs);
    const lastsMs = Math.min(durationMs, timeLimitMs - atMs);
    const fields = draw(details, random);
    faults.push({ id: `${kind}-${faults.length + 1}`, kind, atMs, durationMs: lastsMs, ...fields });
    atMs += durationMs;
    return true;
  });
  return faults;
}

/** Copies a record. fast-check leaves half of them without a prototype, and V8 reads those slowly. */
const plain = <Fields extends object>(record: Fields): Fields => ({ ...record });

const network: Arbitrary<NetworkPlan> = fc.record({
  minLatencyMs: fc.integer({ min: 1, max: 10 }).map((tenths) => tenths / 10),
  meanLatencyMs: fc.integer({ min: 2, max: 40 }).map((tenths) => tenths / 10),
  latency: fc.constantFrom(...latencyPolicies),
  loss: fc.oneof(
    fc.constant(0),
    fc.nat({ max: 30 }).map((thousandths) => thousandths / 1000),
  ),
  duplication: fc.oneof(
    fc.constant(0),
    fc.nat({ max: 30 }).map((thousandths) => thousandths / 1000),
  ),
  reordering: fc.boolean(),
});

const disk: Arbitrary<DiskPlan> = fc
  .record({ min: fc.integer({ min: 1, max: 10 }), more: fc.integer({ min: 0, max: 100 }) })
  .map(({ min, more }) => ({ minSyncMs: min / 10, maxSyncMs: (min + more) / 10 }));

/** Draws clocks. They are never quite right; where clock faults are tested, they also begin with larger offsets. */
function clockPlan(underTest: boolean): Arbitrary<ClockPlan> {
  const offset = underTest ? 50 : 2;
  return fc.record({
    offsetMs: fc.integer({ min: -offset, max: offset }),
    driftPpm: fc.integer({ min: -100, max: 100 }),
  });
}

/** Decides everything random about a run. The same request always gives the same plan. */
export function generatePlan(request: PlanRequest): Plan {
  const { seed, nodes, rate, concurrency, faultIntervalMs, faultDurationMs, workloadOptions } = request;
  const clocks = clockPlan(request.faults.includes('clock'));
  return {
    version: 1,
    seed,
    target: request.target,
    workload: request.workload,
    ...(request.modules && { modules: request.modules }),
    nodes,
    ...(request.regions && { regions: request.regions }),
    ...(request.capacity !== undefined && { capacity: request.capacity }),
    options: request.options,
    bugs: request.bugs,
    timeLimitMs: request.timeLimitMs,
    operationTimeoutMs: request.operationTimeoutMs,
    quiescenceMs: request.quiescenceMs,
    ...(request.containerMemoryMb !== undefined && { containerMemoryMb: request.containerMemoryMb }),
    ...(request.image !== undefined && { image: request.image }),
    ...(request.targetVersion !== undefined && { targetVersion: request.targetVersion }),
    minEvidence: request.minEvidence,
    ...requirementsIn(request),
    ...(request.required && { required: request.required }),
    ...(request.allowUnchecked && { allowUnchecked: request.allowUnchecked }),
    keys: request.keys,
    ...(request.final && { final: request.final }),
    settings: {
      rate,
      concurrency,
      faults: request.faults,
      faultIntervalMs,
      faultDurationMs,
      workloadOptions,
    },
    network: plain(draw(network, randomFor(seed, 'network'))),
    clocks: Object.fromEntries(
      nodes.map((node) => [node, plain(draw(clocks, randomFor(seed, `clock/${node}`)))]),
    ),
    disk: draw(disk, randomFor(seed, 'disk')),
    faults: request.faults
      .flatMap((kind) => drawFaults(request, kind))
      .sort((a, b) => a.atMs - b.atMs || (a.id < b.id ? -1 : 1)),
    clients: Array.from({ length: concurrency }, (_, client) => drawClient(request, client)),
  };
}
