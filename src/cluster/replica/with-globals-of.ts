import type { Host } from '../../api/host.js';

const RealDate = Date;

/**
 * Calls a function that uses `Date`, `performance`, `Math.random` or `crypto`, as many packages do, and gives it the host's
 * clock and random numbers in their place. So a simulation can repeat the run. The function must be synchronous.
 */
export function withGlobalsOf<T>(host: Host, action: () => T): T {
  class HostDate extends RealDate {
    constructor(...given: readonly unknown[]) {
      super(...((given.length > 0 ? given : [host.clock.wall()]) as [number]));
    }
    static override now(): number {
      return Math.floor(host.clock.wall());
    }
  }
  const getRandomValues = <Bytes extends Uint8Array>(bytes: Bytes): Bytes => {
    for (let i = 0; i < bytes.length; i++) bytes[i] = Math.floor(host.random() * 256);
    return bytes;
  };
  const replaced = {
    Date: HostDate,
    performance: { now: () => host.clock.monotonic() },
    crypto: { getRandomValues },
  };
  const names = Object.keys(replaced) as (keyof typeof replaced)[];
  const saved = names.map((name) => [name, Object.getOwnPropertyDescriptor(globalThis, name)] as const);
  const { random } = Math;
  for (const name of names) {
    Object.defineProperty(globalThis, name, { value: replaced[name], configurable: true, writable: true });
  }
  Math.random = () => host.random();
  try {
    return action();
  } finally {
    Math.random = random;
    for (const [name, descriptor] of saved) {
      if (descriptor) Object.defineProperty(globalThis, name, descriptor);
    }
  }
}
