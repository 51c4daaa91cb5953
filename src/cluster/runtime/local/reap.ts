// Kills the processes of local nodes whose controller has died.
//
// Usage: node reap.js LEADER,MARKER,PIPE…

import { localMembers, ProcessTree } from '../../real/process-tree.js';

const nodes = process.argv.slice(2).map((node) => {
  const [leader, marker = '', pipe = ''] = node.split(',');
  return localMembers(Number(leader), marker, pipe);
});
await new ProcessTree((entry) => nodes.some((isMember) => isMember(entry))).kill();
