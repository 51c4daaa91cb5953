// The cases of disk faults. A node appends to its only file, and reports its errors and what has survived.

import { expect } from 'vitest';
import type { Body } from '../../../src/api/message.js';
import { type Case, type Trial, WATCH_MS } from './trial.js';

const onN1 = { nodes: ['n1'] };
const OLD = 'written before the fault;';
const NEW = 'written during the fault;';

const tryWrite = (trial: Trial, node: string, text: string, sync = true): Promise<Body | undefined> =>
  trial.ask(node, { type: 'write', text, sync });

/** Appends to a node's file, and checks that the node saw no error. Resolves with the duration of the fsync. */
export async function write(trial: Trial, node: string, text: string, sync = true): Promise<number> {
  const response = await tryWrite(trial, node, text, sync);
  expect(response).toBeDefined();
  expect(response).not.toHaveProperty('failure');
  return Number(response?.['tookMs']);
}

const fileOf = async (trial: Trial, node: string): Promise<string> => (await trial.report(node)).file;

/** Checks that a node does not respond. */
export async function expectSilent(trial: Trial, node: string): Promise<void> {
  expect(await trial.ask(node, { type: 'report' }, WATCH_MS)).toBeUndefined();
}

const powerLoss: Case = {
  name: 'keeps what was fsynced, and loses the rest',
  measures: 'discardedWrites',
  async run(trial) {
    for (const node of ['n1', 'n2']) {
      await write(trial, node, OLD);
      await write(trial, node, 'unsynced', false);
    }
    await trial.under(onN1, () => expectSilent(trial, 'n1'));
    expect(await fileOf(trial, 'n1')).toBe(OLD);
    expect(await fileOf(trial, 'n2')).toBe(`${OLD}unsynced`);
  },
};

const crashPoint = (call: string): Case => ({
  name: `strikes inside ${call === 'write' ? 'a write' : 'an fsync'}, and keeps exactly what was acknowledged`,
  measures: 'crashPoints',
  async run(trial) {
    await write(trial, 'n1', OLD);
    let acknowledged = OLD;
    const writeUntilDead = async (): Promise<void> => {
      await trial.until('the power fails', async () => {
        if (!(await tryWrite(trial, 'n1', NEW))) return true;
        acknowledged += NEW;
        return false;
      });
    };
    await trial.under(
      { ...onN1, crashPoint: { call, nth: 3 } },
      () => expectSilent(trial, 'n1'),
      writeUntilDead,
    );
    expect(acknowledged).toContain(NEW.repeat(2));
    expect(await fileOf(trial, 'n1')).toBe(acknowledged);
  },
});

const failsWith = (name: string, failure: RegExp): Case => ({
  name,
  measures: 'failedCalls',
  async run(trial) {
    await write(trial, 'n1', OLD);
    await trial.under(onN1, async () => {
      // A full disk still has room in the file's last block.
      const response = await tryWrite(trial, 'n1', 'x'.repeat(100_000));
      expect(response?.['failure']).toMatch(failure);
      await write(trial, 'n2', NEW);
    });
    await write(trial, 'n1', NEW);
    expect(await fileOf(trial, 'n1')).toMatch(new RegExp(`^${OLD}.*${NEW}$`));
  },
});

const slowDisk: Case = {
  name: 'delays fsync',
  measures: 'delayedSyncs',
  async run(trial) {
    const syncMs = 300;
    const untilFast = (node: string) =>
      trial.until(`fsync is fast on ${node}`, async () => (await write(trial, node, NEW)) < syncMs);
    await trial.under({ ...onN1, syncMs }, async () => {
      expect(await write(trial, 'n1', NEW)).toBeGreaterThanOrEqual(syncMs);
      await untilFast('n2');
    });
    await untilFast('n1');
  },
};

/** Returns a case in which n1 keeps running under the fault, and afterward has only what it had before. */
const rollsBack = (name: string, measures: Case['measures']): Case => ({
  name,
  measures,
  async run(trial) {
    await write(trial, 'n1', OLD);
    await trial.under(onN1, async () => {
      for (const node of ['n1', 'n2']) await write(trial, node, NEW);
      expect(await fileOf(trial, 'n1')).toBe(OLD + NEW);
    });
    expect(await fileOf(trial, 'n1')).toBe(OLD);
    expect(await fileOf(trial, 'n2')).toBe(NEW);
  },
});

/** Returns a case in which n1 is down under the fault, and afterward finds its file damaged. */
const damages = (name: string, check: (file: string) => void): Case => ({
  name,
  measures: 'damagedFiles',
  async run(trial) {
    for (const node of ['n1', 'n2']) await write(trial, node, OLD);
    await trial.under(onN1, () => expectSilent(trial, 'n1'));
    check(await fileOf(trial, 'n1'));
    expect(await fileOf(trial, 'n2')).toBe(OLD);
  },
});

/** The cases of the faults that affect disks. */
export const diskCases: Readonly<Record<string, readonly Case[]>> = {
  'power-loss': [powerLoss, crashPoint('fsync'), crashPoint('write')],
  'disk-full': [failsWith('makes appends fail', /^ENOSPC$/)],
  // On a real cluster, the page cache accepts the write.
  'disk-error': [failsWith('makes writes or fsyncs fail', /^(EIO|fsync)$/)],
  'lying-disk': [rollsBack('loses writes whose fsync succeeded', 'ignoredSyncs')],
  'slow-disk': [slowDisk],
  'bit-flip': [
    damages('changes one character', (file) => {
      expect(file).toHaveLength(OLD.length);
      expect([...file].filter((character, index) => character !== OLD[index])).toHaveLength(1);
    }),
  ],
  truncate: [
    damages('removes the end of the file', (file) => {
      expect(file.length).toBeLessThan(OLD.length);
      expect(file).toBe(OLD.slice(0, file.length));
    }),
  ],
  'stale-file': [rollsBack('brings back the old file', 'damagedFiles')],
  restore: [rollsBack('brings back the old disk', 'damagedFiles')],
  wipe: [damages('empties the disk', (file) => expect(file).toBe(''))],
};
