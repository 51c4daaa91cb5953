import type { StartReplica } from '../../../src/api/host.js';
import { Simulation } from '../../../src/cluster/simulation/simulation.js';
import { hostContract, type HostLab } from '../replica/host-contract.js';

const TIMEOUT_MS = 10_000;

async function createLab(): Promise<HostLab> {
  let start: StartReplica = () => ({ receive: () => {} });
  let simulation: Simulation | undefined;
  return {
    boot: async (replica) => {
      start = replica;
      if (simulation) {
        await simulation.faults.restart(['n1']);
        return;
      }
      simulation = new Simulation(
        {
          seed: 'host contract',
          nodes: ['n1', 'n2'],
          options: {},
          bugs: [],
          network: {
            minLatencyMs: 1,
            meanLatencyMs: 1,
            latency: 'heavy-tailed',
            loss: 0,
            duplication: 0,
            reordering: true,
          },
          clocks: { n1: { offsetMs: 500, driftPpm: -200 } },
          disk: { minSyncMs: 0, maxSyncMs: 5 },
        },
        (host, options) => (host.id === 'n1' ? start(host, options) : { receive: () => {} }),
      );
      await simulation.start();
      await simulation.faults.kill(['n2'], 'lost');
    },
    crash: async () => {
      await simulation?.faults.kill(['n1'], 'kept');
    },
    until: async (condition) => {
      await simulation?.run((finish) => {
        let waited = 0;
        const poll = (): void => {
          if (condition()) finish();
          else if (++waited > TIMEOUT_MS) throw new Error('timed out waiting for the condition');
          else simulation?.after(1, poll);
        };
        poll();
      });
    },
    close: async () => {
      await simulation?.stop();
    },
  };
}

hostContract('the simulated Host', createLab);
