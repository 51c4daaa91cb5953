import { HistoryWriter } from '../../src/history/formats/jsonl.js';
import { recordedEvents } from './recorded-events.js';
import { registerHistory } from './register-history.js';

/** The shape of a long, linearizable history of reads, writes and compare-and-sets on many registers. */
export const longShape = {
  seed: 'read kv-k1000-c20-n1000000',
  reads: 0.4,
  writes: 0.3,
  keys: 1_000,
  clients: 20,
  operations: 1_000_000,
};

/** Writes a long history to a file, as JSONL. */
export function writeLongHistory(path: string, shape = longShape): void {
  const writer = new HistoryWriter(path, { batch: true });
  for (const event of recordedEvents(registerHistory(shape))) writer.append(event);
  writer.close();
}
