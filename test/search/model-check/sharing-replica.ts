import type { Host, Replica } from '../../../src/api/host.js';

/** A variable that all nodes share, which no replica may have. */
let requests = 0;

/** Starts a replica that answers with the number of requests that any node has received. */
export function start(host: Host): Replica {
  let last = 0;
  return {
    receive(from, { msg_id: id }) {
      last = ++requests;
      host.send(from, { type: 'ok', in_reply_to: id, value: last });
    },
  };
}
