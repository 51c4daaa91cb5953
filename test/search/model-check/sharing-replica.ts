import type { Host, Replica } from '../../../src/api/host.js';

/** A module-level variable that all nodes share, which replicas must not have. */
let requests = 0;

/** Starts a replica that responds with the number of requests that all nodes have received. */
export function start(host: Host): Replica {
  let last = 0;
  return {
    receive(from, { msg_id: id }) {
      last = ++requests;
      host.send(from, { type: 'ok', in_reply_to: id, value: last });
    },
  };
}
