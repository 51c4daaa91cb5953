import { expect, test } from 'vitest';
import type { AdminPort } from '../../src/api/cluster.js';
import { promote } from '../../src/nemesis/promote.js';

test('servers with a command of their own follow the new leader when the fault ends, which may take long', async () => {
  const done: string[] = [];
  let followed = (): void => {};
  const port = {
    async promote(node: string) {
      done.push(node);
      return () => new Promise<void>((resolve) => (followed = resolve));
    },
    order: () => expect.fail('It was asked by a request.'),
  } as unknown as AdminPort;
  const heal = await promote.inject(port, { node: 'n2' });
  expect(done).toEqual(['n2']);
  const later = await heal();
  await new Promise<void>((resolve, reject) => {
    later?.onSettled(() => {
      done.push('healed');
      resolve();
    }, reject);
    done.push('followed');
    followed();
  });
  expect(done).toEqual(['n2', 'followed', 'healed']);
});
