import { expect, test } from 'vitest';
import { type MemberCommands, requirePackage, server } from '../../src/api/server.js';
import { defineTarget } from '../../src/api/target.js';
import { builtIn } from '../../src/cli/builtins.js';
import { defaultFaults, requireFaults } from '../../src/run/supported-faults.js';

const program = defineTarget({
  name: 'program',
  nodes: server({ command: () => ['program'], unsupported: { clock: 'it uses an external time source' } }),
});

test('faults that need an unsupported capability are not injected', () => {
  expect(defaultFaults('docker', builtIn, program)).toContain('partition');
  expect(defaultFaults('docker', builtIn, program)).not.toContain('clock');
  expect(() => requireFaults(['clock'], 'docker', program, builtIn)).toThrow(
    'does not support fault "clock": it uses an external time source',
  );
});

test('promote and members are available only to servers that define the hooks', () => {
  const change = async (): Promise<void> => {};
  const nodes = server({
    command: () => ['program'],
    promote: change,
    members: { add: change, remove: change },
  });
  const operated = defineTarget({ name: 'operated', nodes });
  expect(() => requireFaults(['promote', 'members'], 'docker', operated, builtIn)).not.toThrow();
  expect(() => requireFaults(['promote'], 'docker', program, builtIn)).toThrow(
    'Target program does not support fault "promote". Add "promote" to its server({ … })',
  );
  expect(() => requireFaults(['members'], 'docker', program, builtIn)).toThrow('Add "members" to its server');
  expect(() => requireFaults(['members'], 'docker', builtIn.target('git'), builtIn)).toThrow(
    /"members". Targets that support it: .*etcd/,
  );
});

test('members requires both add and remove', () => {
  const members = { remove: async () => {} } as unknown as MemberCommands;
  expect(() => server({ command: () => ['program'], members })).toThrow('members: { remove, add }');
});

test('requirePackage explains how to install a missing driver', () => {
  expect(() => requirePackage('pg')).not.toThrow();
  expect(() => requirePackage('no-such-driver')).toThrow('Install it: npm install --save-dev no-such-driver');
});
