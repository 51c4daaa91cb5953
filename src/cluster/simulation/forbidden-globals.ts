import { createHook } from 'node:async_hooks';
import { promiseHooks } from 'node:v8';
import { ReplicaError } from '../../api/host.js';

/** Replacements on `Host` that simulated code must use, by the name of the forbidden global. */
const remedies: Readonly<Record<string, string>> = {
  Date: 'host.clock.wall()',
  performance: 'host.clock.monotonic()',
  setTimeout: 'host.after()',
  setInterval: 'host.after()',
  setImmediate: 'host.after()',
  queueMicrotask: 'a plain call',
  fetch: 'host.send()',
  crypto: 'host.random()',
};

/**
 * Thrown when simulated code uses a source of nondeterminism. It stops the run instead of counting as a crash of the
 * node, because the same code may be correct on a real cluster.
 */
export class NondeterminismError extends ReplicaError {
  constructor(global: string, remedy: string) {
    super(
      `${global} is not available in a simulation, where a run must depend on its plan alone. Use ${remedy} instead.`,
    );
  }
}

function trap(name: string, remedy: string): unknown {
  const refuse = (): never => {
    throw new NondeterminismError(name, remedy);
  };
  return new Proxy(function forbidden() {}, { get: refuse, apply: refuse, construct: refuse });
}

const traps = Object.entries(remedies).map(([name, remedy]) => [name, trap(name, remedy)] as const);
const forbiddenRandom = (): never => {
  throw new NondeterminismError('Math.random', 'host.random()');
};

/** Returns the stack frames above `callee`, such as `replicate (kv.ts:8:40)`. */
function framesAbove(callee: (...given: never[]) => unknown): string[] {
  const holder = { stack: '' };
  Error.captureStackTrace(holder, callee);
  return holder.stack
    .split('\n')
    .slice(1)
    .map((frame) => frame.replace(/^\s*at /, ''));
}

const NODE_OR_BUILT_IN_FRAME = /(^|[\s(])node:|<anonymous>\)$/;
const STREAM_FRAME = /node:internal\/(streams|console|worker)\//;

/** What code has used, by the type of the asynchronous resource that Node creates for it. */
const DEFERRING_CALLS: ReadonlyMap<string, string> = new Map([
  ['TickObject', 'process.nextTick()'],
  ['Microtask', 'queueMicrotask()'],
  ['Timeout', 'a timer of Node.js'],
  ['Immediate', 'setImmediate()'],
  ['FSREQCALLBACK', 'an asynchronous file operation'],
]);

/**
 * Starts watching for code that is deferred to Node's own queues, also through functions that were imported or saved before
 * the globals were replaced. The simulator does not drain those queues between events, so that code would not run when the
 * replica expects it to.
 * @returns a function that stops watching, and returns an error for the first deferral, if there was one
 */
function watchDeferrals(): () => ReplicaError | undefined {
  let first: string | undefined;
  const isOwn = (frame: string): boolean => !NODE_OR_BUILT_IN_FRAME.test(frame);
  // Only a continuation has a parent. An async function that never awaits runs to its end, and is harmless.
  const stopHook = promiseHooks.onInit(function onInit(_, parent?: Promise<unknown>) {
    if (parent) first ??= `await or then() at ${framesAbove(onInit).find(isOwn) ?? 'an unknown location'}`;
  }) as () => void;
  const hook = createHook({
    init: function init(_, type) {
      const call = DEFERRING_CALLS.get(type);
      if (call === undefined || first !== undefined) return;
      // Node's streams defer their own bookkeeping, for example in console.log().
      const site = framesAbove(init).find((frame) => isOwn(frame) || STREAM_FRAME.test(frame));
      if (site !== undefined && isOwn(site)) first = `${call} at ${site}`;
    },
  }).enable();
  return () => {
    stopHook();
    hook.disable();
    if (first === undefined) return undefined;
    return new ReplicaError(
      `Simulated code used ${first}. The simulator does not support promises or other deferred code yet, so what follows would never run. Use callbacks and host.after(), or test with --cluster processes.`,
    );
  };
}

/**
 * Calls `action` while all globals that are sources of nondeterminism throw. `action` must be synchronous, because the
 * globals are restored when it returns.
 * @throws ReplicaError if `action` deferred code, as with `await`, `then` or `process.nextTick`
 */
export function withForbiddenGlobals<T>(action: () => T): T {
  const saved = traps.map(([name, value]) => replaceGlobal(name, value));
  const { random } = Math;
  Math.random = forbiddenRandom;
  const stopWatching = watchDeferrals();
  let result: T;
  let deferral: ReplicaError | undefined;
  try {
    result = action();
  } finally {
    deferral = stopWatching();
    Math.random = random;
    for (const restore of saved) restore();
  }
  if (deferral) throw deferral;
  return result;
}

/** Gives a global another value. Returns a function that restores it. */
function replaceGlobal(name: string, value: unknown): () => void {
  const scope = globalThis as unknown as Record<string, unknown>;
  const before = Object.getOwnPropertyDescriptor(scope, name);
  // Only globals with a getter need a new definition.
  if (before?.writable) {
    scope[name] = value;
    return () => void (scope[name] = before.value);
  }
  Object.defineProperty(scope, name, { value, configurable: true, writable: true });
  return () =>
    void (before ? Object.defineProperty(scope, name, before) : Reflect.deleteProperty(scope, name));
}

/** Calls `action`, and passes a copy of all that it writes to stdout or stderr to `listener`. `action` must be synchronous. */
export function withOutputCopied(listener: (text: string) => void, action: () => void): void {
  const restores = [process.stdout, process.stderr].map((stream) => {
    const write = Reflect.get(stream, 'write');
    stream.write = (chunk: string | Uint8Array, ...rest: unknown[]): boolean => {
      listener((typeof chunk === 'string' ? chunk : Buffer.from(chunk).toString()).replace(/\n$/, ''));
      return Reflect.apply(write, stream, [chunk, ...rest]) as boolean;
    };
    return () => void (stream.write = write);
  });
  try {
    action();
  } finally {
    for (const restore of restores) restore();
  }
}
