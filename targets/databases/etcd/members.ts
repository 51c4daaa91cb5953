import type { MemberCommands, NodeAddress, ServerContext } from 'splitbrain';
import { call } from './call.js';

/** Maximum milliseconds until a member has answered a request for a change. */
const ANSWERS_WITHIN_MS = 5_000;

interface Member {
  readonly ID: string;
  readonly peerURLs: readonly string[];
}

/** Returns the URL at which the other nodes reach one. */
export const peerUrl = ({ host, ports }: NodeAddress): string => `http://${host}:${ports['peer']}`;

const urlOf = ({ id, nodes }: ServerContext): string =>
  peerUrl(nodes.find((node) => node.id === id) as NodeAddress);

const ask = <Answer>(member: ServerContext, path: string, body: object): Promise<Answer> =>
  call<Answer>(member, `cluster/member/${path}`, body, AbortSignal.timeout(ANSWERS_WITHIN_MS));

/** Returns a node as the members know it; undefined if it is none. */
async function find(node: ServerContext, member: ServerContext): Promise<Member | undefined> {
  const { members } = await ask<{ readonly members: readonly Member[] }>(member, 'list', {
    linearizable: true,
  });
  return members.find(({ peerURLs }) => peerURLs.includes(urlOf(node)));
}

/** How nodes leave and join a cluster of etcd ("Runtime reconfiguration" in its documentation). */
export const members: MemberCommands = {
  async remove(node, member) {
    const found = await find(node, member);
    if (found) await ask(member, 'remove', { ID: found.ID });
  },
  async add(node, member) {
    if (!(await find(node, member))) await ask(member, 'add', { peerURLs: [urlOf(node)] });
  },
};
