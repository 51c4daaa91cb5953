// Entry point of every pool thread, which imports the actual worker module. It is CommonJS because the pool loads it with
// `require`, and on Node 20, terminating a thread while it requires an ES module crashes the whole process.
const run = import('node:worker_threads').then(async ({ workerData }) => {
  const exported = (await import((workerData as { module: string }).module)) as Record<string, unknown>;
  // All objects of a run become garbage together, but V8 would pretenure those of histories and retain everything they
  // reference until a full collection. The flag is set after the import because it invalidates V8's code cache.
  (await import('node:v8')).setFlagsFromString('--no-allocation-site-pretenuring');
  return exported;
});

type Call = { readonly name: string; readonly task: unknown };

Object.assign(exports as object, {
  default: run.then((exported) => exported['default']),
  call: run.then(
    (exported) =>
      ({ name, task }: Call) =>
        (exported[name] as (task: unknown) => unknown)(task),
  ),
});
