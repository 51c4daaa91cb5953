import type { Host, Replica } from '../../../src/api/host.js';

/** Starts a replica that answers questions without changing, and only listens to answers once it was opened. */
export function start(host: Host): Replica {
  let [isOpen, heard] = [false, 0];
  return {
    receive(from, { type }) {
      if (type === 'ask') host.send(from, { type: 'told' });
      if (type === 'open') isOpen = true;
      if (type === 'told' && isOpen) heard++;
      if (type === 'say') host.send(from, { type: 'heard', heard });
    },
  };
}
