import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { Host, Replica, StartReplica } from '../../../src/api/host.js';
import type { Body } from '../../../src/api/message.js';

/** Runs n1 of a two-node cluster for a test. n2 is always down. */
export interface HostLab {
  /** Starts n1. Its disk survives `crash`. */
  boot(start: StartReplica): Promise<void>;
  /** Kills n1 as kill -9 would. */
  crash(): Promise<void>;
  /** Waits until the condition holds, or rejects after a timeout. */
  until(condition: () => boolean): Promise<void>;
  /** Removes everything that the lab has created. */
  close(): Promise<void>;
}

const ignoring: Replica = { receive: () => {} };

/** Tests the guarantees of `Host`, which the real and the simulated implementation must both satisfy. */
export function hostContract(name: string, createLab: () => Promise<HostLab>): void {
  describe(`${name} satisfies the Host contract`, () => {
    let lab: HostLab;
    beforeEach(async () => {
      lab = await createLab();
    });
    afterEach(() => lab.close());

    /** Starts a replica that runs `script` and ignores messages, and waits until the script calls `done`. */
    async function incarnation(script: (host: Host, done: () => void) => void): Promise<void> {
      let isDone = false;
      await lab.boot((host) => {
        script(host, () => (isDone = true));
        return ignoring;
      });
      await lab.until(() => isDone);
    }

    test('a replica knows its name and all nodes in order', async () => {
      await incarnation((host, done) => {
        expect(host.id).toBe('n1');
        expect(host.nodes).toEqual(['n1', 'n2']);
        done();
      });
    });

    describe('timers', () => {
      test('timers fire in deadline order, with ties in creation order', async () => {
        const fired: string[] = [];
        await incarnation((host, done) => {
          host.after(30, () => fired.push('30'));
          host.after(10, () => fired.push('10'));
          host.after(20, () => fired.push('20'));
          host.after(5, () => fired.push('5'));
          for (const letter of 'abc') host.after(0, () => fired.push(`0${letter}`));
          host.after(40, done);
        });
        expect(fired).toEqual(['0a', '0b', '0c', '5', '10', '20', '30']);
      });

      test('timers never fire early or synchronously', async () => {
        const early: string[] = [];
        await incarnation((host, done) => {
          let waiting = 0;
          let setting = true;
          for (const delay of [0, 0.3, 1, 1.7, 4, 9.9]) {
            waiting++;
            const due = host.clock.monotonic() + delay;
            host.after(delay, () => {
              if (setting) early.push(`${delay} synchronously`);
              if (host.clock.monotonic() < due - 1e-6) early.push(`${delay}`);
              if (--waiting === 0) done();
            });
          }
          setting = false;
        });
        expect(early).toEqual([]);
      });

      test('a canceled timer does not fire, even if it is canceled by one with the same deadline', async () => {
        const fired: string[] = [];
        await incarnation((host, done) => {
          const canceled = host.after(5, () => fired.push('canceled'));
          host.after(6, () => victim.cancel());
          const victim = host.after(6, () => fired.push('victim'));
          canceled.cancel();
          canceled.cancel();
          host.after(20, () => {
            canceled.cancel();
            done();
          });
        });
        expect(fired).toEqual([]);
      });

      test('timers set before a crash never fire after it', async () => {
        const fired: string[] = [];
        await incarnation((host, done) => {
          host.after(15, () => fired.push('late'));
          host.after(1, done);
        });
        await lab.crash();
        await incarnation((host, done) => {
          host.after(40, done);
        });
        expect(fired).toEqual([]);
      });
    });

    test('the monotonic clock never runs backward and keeps pace with timers', async () => {
      const samples: number[] = [];
      await incarnation((host, done) => {
        const tick = (): void => {
          for (let sample = 0; sample < 100; sample++) samples.push(host.clock.monotonic());
          if (samples.length < 1_000) host.after(2, tick);
          else done();
        };
        tick();
        expect(Number.isFinite(host.clock.wall())).toBe(true);
      });
      expect(samples).toEqual([...samples].sort((a, b) => a - b));
      expect((samples.at(-1) as number) - (samples[0] as number)).toBeGreaterThanOrEqual(18);
    });

    test('random numbers are uniform in [0, 1)', async () => {
      const drawn: number[] = [];
      await incarnation((host, done) => {
        for (let draw = 0; draw < 4_000; draw++) drawn.push(host.random());
        done();
      });
      expect(drawn.every((value) => value >= 0 && value < 1)).toBe(true);
      expect(new Set(drawn).size).toBeGreaterThan(3_900);
      const mean = drawn.reduce((sum, value) => sum + value, 0) / drawn.length;
      // This is seven standard errors of the mean.
      expect(Math.abs(mean - 0.5)).toBeLessThan(0.032);
    });

    describe('disk', () => {
      test('a file is empty if nothing was written', async () => {
        await incarnation(({ disk }, done) => {
          expect(disk.read('nothing')).toBe('');
          done();
        });
      });

      test('read returns appended text immediately, for each file separately', async () => {
        await incarnation(({ disk }, done) => {
          disk.append('a', 'one\n');
          disk.append('b', 'other');
          disk.append('a', 'two\n');
          expect(disk.read('a')).toBe('one\ntwo\n');
          expect(disk.read('b')).toBe('other');
          done();
        });
      });

      test('truncate shortens a file but never extends it, and append continues from there', async () => {
        await incarnation(({ disk }, done) => {
          disk.append('a', 'abcdef');
          disk.truncate('a', 4);
          expect(disk.read('a')).toBe('abcd');
          disk.truncate('a', 100);
          expect(disk.read('a')).toBe('abcd');
          disk.append('a', 'X');
          expect(disk.read('a')).toBe('abcdX');
          disk.truncate('a', 0);
          expect(disk.read('a')).toBe('');
          disk.truncate('new', 0);
          expect(disk.read('new')).toBe('');
          done();
        });
      });

      test('fsyncs call back asynchronously and in order', async () => {
        const synced: string[] = [];
        await incarnation((host, done) => {
          const { disk } = host;
          const expected = 12;
          const onSynced = (name: string) => (): void => {
            synced.push(name);
            if (synced.length === expected) done();
          };
          for (let round = 0; round < 3; round++) {
            disk.append('a', 'x');
            disk.sync('a', onSynced(`a${round}`));
            disk.append('b', 'y');
            disk.sync('b', onSynced(`b${round}`));
          }
          expect(synced).toEqual([]);
          // These start while the first ones are in progress, or later.
          host.after(0, () => {
            for (let round = 3; round < 5; round++) {
              disk.sync('b', onSynced(`b${round}`));
              disk.sync('a', onSynced(`a${round}`));
            }
            // This file was never written.
            disk.sync('c', onSynced('c'));
            disk.sync('a', onSynced('last'));
          });
        });
        expect(synced).toEqual(['a0', 'b0', 'a1', 'b1', 'a2', 'b2', 'b3', 'a3', 'b4', 'a4', 'c', 'last']);
      });

      test('an fsync can start in the callback of another', async () => {
        const synced: number[] = [];
        await incarnation(({ disk }, done) => {
          const again = (round: number): void => {
            disk.append('a', `${round}`);
            disk.sync('a', () => {
              synced.push(round);
              if (round < 5) again(round + 1);
              else done();
            });
          };
          again(1);
        });
        expect(synced).toEqual([1, 2, 3, 4, 5]);
      });

      test('fsynced appends and truncations survive a crash', async () => {
        await incarnation(({ disk }, done) => {
          disk.append('a', 'kept\ntorn');
          disk.truncate('a', 5);
          disk.append('b', 'b');
          disk.sync('a', () => disk.sync('b', done));
        });
        await lab.crash();
        await incarnation(({ disk }, done) => {
          expect(disk.read('a')).toBe('kept\n');
          expect(disk.read('b')).toBe('b');
          disk.append('a', 'more\n');
          expect(disk.read('a')).toBe('kept\nmore\n');
          done();
        });
      });

      test('an fsync that started before a crash never calls back after it', async () => {
        const synced: string[] = [];
        await incarnation(({ disk }, done) => {
          disk.append('a', 'x');
          disk.sync('a', () => synced.push('late'));
          done();
        });
        // In most runs the fsync is still in progress here.
        const before = synced.length;
        await lab.crash();
        await incarnation((host, done) => {
          host.after(30, done);
        });
        expect(synced.length).toBe(before);
      });
    });

    describe('messages', () => {
      test('a message from a node to itself arrives asynchronously and intact', async () => {
        const received: [string, Body][] = [];
        let sending = true;
        await lab.boot((host) => {
          host.send('n1', { type: 'first', nested: { list: [1, 'two', null] } });
          host.send('n1', { type: 'second', msg_id: 7 });
          sending = false;
          return {
            receive: (from, body) => {
              expect(sending).toBe(false);
              received.push([from, body]);
            },
          };
        });
        await lab.until(() => received.length === 2);
        expect(received).toEqual([
          ['n1', { type: 'first', nested: { list: [1, 'two', null] } }],
          ['n1', { type: 'second', msg_id: 7 }],
        ]);
      });

      test('messages to a dead node and to unknown clients are dropped without an error', async () => {
        await incarnation((host, done) => {
          for (let message = 0; message < 100; message++) {
            host.send('n2', { type: 'anybody' });
            host.send('c99', { type: 'anybody', in_reply_to: message + 1_000_000 });
          }
          host.after(30, () => {
            host.send('n2', { type: 'still' });
            host.after(30, done);
          });
        });
      });
    });
  });
}
