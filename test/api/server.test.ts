import { expect, test } from 'vitest';
import { type MemberCommands, server } from '../../src/api/server.js';
import { defineTarget } from '../../src/api/target.js';
import { builtIn } from '../../src/run/catalog.js';
import { defaultFaults, requireFaults } from '../../src/run/possible-faults.js';

const program = defineTarget({
  name: 'program',
  nodes: server({ command: () => ['program'], cannot: { clock: 'it asks a clock tower' } }),
});

test('servers that lack an ability have no faults that need it', () => {
  expect(defaultFaults('docker', undefined, program)).toContain('partition');
  expect(defaultFaults('docker', undefined, program)).not.toContain('clock');
  expect(() => requireFaults(['clock'], 'docker', program)).toThrow(
    'cannot do the fault "clock": it asks a clock tower',
  );
});

test('an operator changes the leader and the members of servers that say how', () => {
  const change = async (): Promise<void> => {};
  const nodes = server({
    command: () => ['program'],
    promote: change,
    members: { add: change, remove: change },
  });
  const operated = defineTarget({ name: 'operated', nodes });
  expect(() => requireFaults(['promote', 'members'], 'docker', operated)).not.toThrow();
  expect(() => requireFaults(['promote'], 'docker', program)).toThrow(
    'The target program cannot do the fault "promote". Add "promote" to its server({ … })',
  );
  expect(() => requireFaults(['members'], 'docker', program)).toThrow('Add "members" to its server');
  expect(() => requireFaults(['members'], 'docker', builtIn.target('git'))).toThrow(
    /"members". These can: .*etcd/,
  );
});

test('members need a command for each way', () => {
  const members = { remove: async () => {} } as unknown as MemberCommands;
  expect(() => server({ command: () => ['program'], members })).toThrow('members: { remove, add }');
});
