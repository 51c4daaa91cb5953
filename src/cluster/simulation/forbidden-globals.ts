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

/** An error thrown when simulated code uses a source of nondeterminism. */
export class NondeterminismError extends Error {
  constructor(global: string, remedy: string) {
    super(
      `${global} is not available in a simulation, where a run must depend on its plan alone. Use ${remedy} instead.`,
    );
    this.name = 'NondeterminismError';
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

/**
 * Calls `action` while all globals that are sources of nondeterminism throw. `action` must be synchronous, because the
 * globals are restored when it returns.
 */
export function withForbiddenGlobals<T>(action: () => T): T {
  const saved = traps.map(([name, value]) => replaceGlobal(name, value));
  const { random } = Math;
  Math.random = forbiddenRandom;
  try {
    return action();
  } finally {
    Math.random = random;
    for (const restore of saved) restore();
  }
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
