// The relay process: a `RelayNetwork` that takes calls over IPC from `Relays`.

import { RelayNetwork } from './relay-network.js';
import type { RelayConfig, RelayGreeting, RelayRequest, RelayResponse } from './relays.js';

const send = (message: RelayGreeting | RelayResponse): void => void process.send?.(message);

async function handle(network: RelayNetwork, { id, method, args }: RelayRequest): Promise<RelayResponse> {
  try {
    const call = network[method] as (...args: readonly unknown[]) => unknown;
    return { id, result: await call.apply(network, [...args]) };
  } catch (error) {
    const { message, code } = error as NodeJS.ErrnoException;
    return { id, error: { message, code } };
  }
}

// The controller has exited.
process.on('disconnect', () => process.exit());

process.once('message', ({ nodes, ports }: RelayConfig) => {
  RelayNetwork.create(nodes, ports).then(
    (network) => {
      process.on('message', (request: RelayRequest) => void handle(network, request).then(send));
      send({ book: network.book });
    },
    (error: Error) => send({ error: error.message }),
  );
});
