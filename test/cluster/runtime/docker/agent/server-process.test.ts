import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { haveExited, signalTree } from '../../../../../src/cluster/runtime/docker/agent/server-process.js';

const stateOf = (pid: number): string =>
  readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]?.[0] as string;

test.runIf(process.platform === 'linux')(
  'signalTree reaches descendants in their own session, such as PostgreSQL backends',
  async () => {
    const server = spawn('sh', ['-c', 'setsid sleep 60 & echo started; wait'], { detached: true });
    const { pid } = server;
    if (pid === undefined) throw new Error('Cannot spawn sh.');
    await once(server.stdout, 'data');
    const stopped = signalTree(pid, 'SIGSTOP');
    expect(stopped).toHaveLength(2);
    await expect.poll(() => stopped.map(stateOf)).toEqual(['T', 'T']);
    expect(signalTree(pid, 'SIGCONT')).toEqual(stopped);
    await expect.poll(() => stopped.map(stateOf)).toEqual(['S', 'S']);
    expect(haveExited(stopped)).toBe(false);
    const exited = once(server, 'exit');
    expect(signalTree(pid, 'SIGKILL')).toEqual(stopped);
    await exited;
    await expect.poll(() => haveExited(stopped)).toBe(true);
    expect(signalTree(pid, 'SIGKILL')).toEqual([]);
  },
);
