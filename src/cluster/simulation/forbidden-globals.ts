import { promiseHooks } from 'node:v8';
import { ReplicaError } from '../../replica/replica-error.js';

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

/** Returns the stack frame that called `callee`, such as `replicate (kv.ts:8:40)`, skipping the given frames. */
function callSite(callee: (...given: never[]) => unknown, skipped?: RegExp): string {
  const holder = { stack: '' };
  Error.captureStackTrace(holder, callee);
  const frames = holder.stack.split('\n').slice(1);
  return frames.find((frame) => !skipped?.test(frame))?.replace(/^\s*at /, '') ?? 'an unknown location';
}

const NODE_FRAME = /(^|[\s(])node:/;
const NODE_OR_BUILT_IN_FRAME = /[\s(]node:|<anonymous>\)$/;

/**
 * Starts watching for code that is deferred to Node's own queues, with `await`, `then` or `process.nextTick`. The
 * simulator does not drain those queues between events, so that code would not run when the replica expects it to.
 * @returns a function that stops watching, and returns an error for the first deferral, if there was one
 */
function watchDeferrals(): () => ReplicaError | undefined {
  let first: string | undefined;
  // Only a continuation has a parent. An async function that never awaits runs to its end, and is harmless.
  const stopHook = promiseHooks.onInit(function onInit(_, parent?: Promise<unknown>) {
    if (parent) first ??= `await or then() at ${callSite(onInit, NODE_OR_BUILT_IN_FRAME)}`;
  }) as () => void;
  const nextTick = Reflect.get(process, 'nextTick');
  process.nextTick = function watched(...given: Parameters<typeof nextTick>): void {
    const site = callSite(watched);
    // Node's streams call it for their own bookkeeping, for example in console.log().
    if (!NODE_FRAME.test(site)) first ??= `process.nextTick() at ${site}`;
    nextTick(...given);
  };
  return () => {
    stopHook();
    process.nextTick = nextTick;
    if (first === undefined) return undefined;
    return new ReplicaError(
      `Simulated code used ${first}. The simulator does not support promises or other deferred code yet, so what follows would never run. Use callbacks and host.after(), or test with --cluster processes.`,
    );
  };
}

/**
 * Calls `action` while all globals that are sources of nondeterminism throw. `action` must be synchronous, because the
 * globals are restored when it returns.
 * @throws ReplicaError if `action` deferred code with `await`, `then` or `process.nextTick`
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
