import { AsyncLocalStorage } from 'node:async_hooks';
import { expect, test } from 'vitest';
import { FULL_ROLE } from '../../../src/membership/trust/certificate.ts';
import { withCode } from '../../support/with-code.ts';
import { certifier } from './certifier.ts';
import { Nodes } from './nodes.ts';

const nodes = new Nodes();
const certified = certifier(nodes);

test('a role names the caches that a member may open', async () => {
  const a = await nodes.join('a', certified('a'));
  const b = await nodes.join(
    'b',
    certified('b', { role: { ...FULL_ROLE, adapters: ['cache/pages'] } }),
  );
  expect(() => b.cache('users')).toThrow(withCode('NOT_PERMITTED'));
  expect(await a.cache('users').clear()).toMatchObject({ confirmed: ['b'] });
  await a.cache('pages').set('k', 1);
  expect(await b.cache('pages').get('k')).toBe(1);
});

test('a loader sees the request of its own caller', async () => {
  const [a, b] = [await nodes.join('a', {}), await nodes.join('b', {})];
  b.cache('x');
  const request = new AsyncLocalStorage<string>();
  const users = ['1', '2', '3', '4', '5', '6'];
  const calls = users.map((user) =>
    request.run(user, () => a.cache('x').getOrLoad(user, () => request.getStore())),
  );
  expect(await Promise.all(calls)).toEqual(users);
});
