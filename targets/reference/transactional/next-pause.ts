import type { Host } from 'splitbrain/replica';
import type { TransactionalOptions } from './options.js';

/** Returns the time until a transaction's next step, in milliseconds: a quarter more or less than the mean. */
export const nextPause = (host: Host, { pauseMs }: TransactionalOptions): number =>
  pauseMs * (0.75 + host.random() / 2);
