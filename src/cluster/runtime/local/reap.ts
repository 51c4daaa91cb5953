// Kills the processes of local nodes whose controller has died.
//
// Usage: node reap.js LEADER:MARKER…

import { localMembers, ProcessTree } from '../../real/process-tree.js';

const nodes = process.argv.slice(2).map((node) => {
  const [leader, marker = ''] = node.split(':');
  return localMembers(Number(leader), marker);
});
await new ProcessTree((entry) => nodes.some((isMember) => isMember(entry))).kill();
