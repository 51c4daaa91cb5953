// What every thread of a pool begins with: it imports the module that the thread runs. The pool loads this file with
// `require`, and a thread that is ended while it requires an ES module takes the whole process with it (Node 20).
const run = import('node:worker_threads').then(async ({ workerData }) => {
  const exported = (await import((workerData as { module: string }).module)) as Record<string, unknown>;
  // All objects of a run die together. V8 would take those of histories for long-lived, and keep all that they point to
  // until a full collection. This comes after the import, because V8 refuses cached bytecode after a change of options.
  (await import('node:v8')).setFlagsFromString('--no-allocation-site-pretenuring');
  return exported;
});

Object.assign(exports as object, {
  default: run.then((exported) => exported['default']),
  reproduce: run.then((exported) => exported['reproduce']),
});
