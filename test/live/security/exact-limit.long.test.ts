import { expect, test } from 'vitest';
import { createStore } from '../../../src/entries/rate-limit.ts';
import { drawPrivateKey } from '../../../src/live/identity/key-files.ts';
import { withCode } from '../../support/with-code.ts';
import { listed } from './certifier.ts';
import { eventually, Nodes } from './nodes.ts';

const nodes = new Nodes();
const KEYS = { a: drawPrivateKey(), b: drawPrivateKey() };
const CLIENTS = Array.from({ length: 20 }, (_, i) => `client-${i}`);

function trustText(roleOfB: string): string {
  return `roles: { half: { adapters: rate-limit/exact/* } }
members:
- { name: a, key: ${listed(KEYS.a)} }
- { name: b, key: ${listed(KEYS.b)}, role: ${roleOfB} }
`;
}

test('a reader owns no key of an exact limit, and its requests fail', async (context) => {
  const a = await nodes.join('a', { identity: { key: KEYS.a, trust: trustText('reader') } });
  // By its own trust file, `b` is a member.
  const b = await nodes.join('b', { identity: { key: KEYS.b, trust: trustText('member') } });
  const [own, other] = [createStore(a, { exact: true }), createStore(b, { exact: true })];
  for (const store of [own, other]) context.onTestFinished(() => store.shutdown());
  await eventually(() => expect(b.stateOf('a').has('hearsay/rate-limit/exact/default')).toBe(true));
  for (const key of CLIENTS) await own.increment(key);
  const resets = Promise.all(CLIENTS.map(async (key) => other.resetKey(key)));
  await expect(resets).rejects.toThrow(withCode('NOT_PERMITTED'));
  for (const key of CLIENTS) expect(await own.increment(key)).toMatchObject({ totalHits: 2 });
});

test('a store that may not answer calls is refused, and does not announce itself', async () => {
  const b = await nodes.join('b', { identity: { key: KEYS.b, trust: trustText('half') } });
  expect(() => createStore(b, { exact: true })).toThrow(withCode('NOT_PERMITTED', 'owner'));
  expect([...b.state.entries()]).toEqual([]);
});
