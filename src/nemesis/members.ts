import fc from 'fast-check';
import { z } from 'zod';
import type { AdminPort } from '../api/cluster.js';
import { describeNodes } from '../api/fault-fields.js';
import type { Fault } from '../api/fault.js';
import { ErrorCode, isError } from '../api/message.js';
import { nodeList } from './machines.js';

type MembersFields = {
  /** All nodes that are to be members from now on. */
  readonly nodes: readonly string[];
};

/** Pause between two attempts of the operator. */
const AGAIN_MS = 250;
/**
 * Error codes after which the operator stops asking: the target does not support the request, or a later request has
 * replaced it.
 */
const final: ReadonlySet<number> = new Set([ErrorCode.notSupported, ErrorCode.preconditionFailed]);
/** Maximum time for making all nodes members again. */
const PATIENCE_MS = 20_000;

/**
 * An operator adds and removes nodes: it sends the new list of members to every node, again and again, until one
 * answers that the change is done. Servers have commands of their own for it. Healing makes all nodes members, and waits
 * until that is done, so that the end of the run can be judged.
 */
export const members: Fault<MembersFields> = {
  kind: 'members',
  summary: 'an operator adds and removes nodes while they run; in the end all are members',
  needs: [],
  adminCommand: 'members',
  mayBreak: {
    guarantees: ['liveness'],
    because: 'a quorum of all nodes need not be one of those that are members',
  },
  fields: z.object({ nodes: nodeList.min(1) }),
  draw: (nodes) => fc.record({ nodes: fc.subarray([...nodes], { minLength: 1 }) }),
  describe: describeNodes('members are'),
  inject(port, { nodes }) {
    if (port.changeMembers) {
      const changeBack = port.changeMembers(nodes);
      return () => ({ onSettled: (done, failed) => void changeBack().then(done, failed) });
    }
    const stop = demand(port, nodes, () => {});
    return () => {
      stop();
      return {
        onSettled(done, failed) {
          const giveUp = port.after(PATIENCE_MS, () => {
            stopHealing();
            failed(new Error(`No node said within ${PATIENCE_MS / 1000} s that all nodes are members.`));
          });
          const stopHealing = demand(port, port.nodes, () => {
            giveUp();
            done();
          });
        },
      };
    };
  },
};

/**
 * Sends the new list of members to every node until one answers that it is done, or that it never will be. Returns a
 * function that stops this.
 */
function demand(port: AdminPort, nodes: readonly string[], done: () => void): () => void {
  const order = { type: 'members', nodes, number: port.nextSequenceNumber() };
  let hasEnded = false;
  let callOff = (): void => {};
  const stop = (): void => {
    hasEnded = true;
    callOff();
  };
  const attempt = (): void => {
    callOff = port.after(AGAIN_MS, attempt);
    for (const node of port.nodes) {
      port.adminCommand(node, order, (result) => {
        if (hasEnded || result.kind !== 'reply') return;
        const { body } = result;
        if (isError(body) && !final.has(body.code)) return;
        stop();
        done();
      });
    }
  };
  attempt();
  return stop;
}
