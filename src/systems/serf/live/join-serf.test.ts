import { expect, test } from 'vitest';
import { withCode } from '../../../../test/support/with-code.ts';
import { fakeMemberlist } from '../../../../test/systems/live/fake-memberlist.ts';
import { joinSerf } from './join-serf.ts';

const options = { name: 'js', seeds: '127.0.0.1:1', bind: '127.0.0.1:0', joinTimeoutMs: 400 };

test.each([
  [{ name: ' ' }, withCode('BAD_OPTION', /^name: /)],
  [{ seeds: [] }, withCode('BAD_OPTION', /^seeds: /)],
  [{ advertise: '10.0.0.4:0' }, withCode('BAD_OPTION', /^advertise: .*:0$/)],
  [{ bind: 'localhost' }, withCode('BAD_OPTION', /^bind: .*localhost/)],
  [{ key: 'c2hvcnQ=' }, withCode('BAD_SECRET', /^key: .* bytes, not 5:/)],
  [{ key: `"${'k'.repeat(32)}"` }, withCode('BAD_OPTION', /^key(?!.*kkk)/)],
  [{ cluster: 'x'.repeat(256) }, withCode('BAD_OPTION', /^cluster: /)],
  [{ tag: {} }, withCode('BAD_OPTION', /`tag`.*`tags`/)],
])('%j is refused', async (wrong, error) => {
  await expect(joinSerf({ ...options, ...wrong })).rejects.toThrow(error);
});

test('a cluster of another program is refused, and one that is not there', async () => {
  const { address } = await fakeMemberlist({ a: 0 });
  await expect(
    joinSerf({ ...options, seeds: address, joinTimeoutMs: 10_000 }),
  ).rejects.toMatchObject({
    code: 'WRONG_CLUSTER',
  });
  await expect(joinSerf(options)).rejects.toMatchObject({ code: 'NO_ANSWER' });
});
