// A thread of a `SeedPool`: runs the seeds that it is sent, and the candidates of a search.
import { workerData } from 'piscina';
import { loadCatalog } from '../run/catalog.js';
import {
  reproduce as reproducePlan,
  type ReproduceTask,
  type Reproduction,
} from '../search/campaign/reproduce.js';
import { runSeed, type SeedReport, type SeedTask } from '../search/campaign/run-seed.js';

/** Loaded with the first seed, so that its report can tell of a missing module. */
let catalog: ReturnType<typeof loadCatalog> | undefined;
const loaded = (): ReturnType<typeof loadCatalog> =>
  (catalog ??= loadCatalog((workerData as { readonly given: readonly string[] }).given));

export default async function run(task: SeedTask): Promise<SeedReport> {
  return runSeed(task, await loaded());
}

export async function reproduce(task: ReproduceTask): Promise<Reproduction | undefined> {
  return reproducePlan(task, await loaded());
}
