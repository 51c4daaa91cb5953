import type { Host, Replica } from '../../../src/api/host.js';

/** Starts a replica that responds to requests without changing state, and ignores responses until it is opened. */
export function start(host: Host): Replica {
  let [isOpen, heard] = [false, 0];
  return {
    receive(from, { type }) {
      if (type === 'request') host.send(from, { type: 'response' });
      if (type === 'open') isOpen = true;
      if (type === 'response' && isOpen) heard++;
      if (type === 'say') host.send(from, { type: 'heard', heard });
    },
  };
}
