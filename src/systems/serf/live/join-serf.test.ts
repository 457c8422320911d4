import { expect, test } from 'vitest';
import { fakeMemberlist } from '../../../../test/systems/live/fake-memberlist.ts';
import { joinSerf } from './join-serf.ts';

const options = { name: 'js', seeds: '127.0.0.1:1', bind: '127.0.0.1:0' };

test.each([
  [{ name: ' ' }, 'name: give the node a name'],
  [{ seeds: [] }, 'seeds: give a member to join'],
  [{ advertise: '10.0.0.4:0' }, 'advertise: give an IP address and port'],
  [{ bind: 'localhost' }, 'bind: give an IP address and port'],
  [{ key: 'c2hvcnQ=' }, 'key: has 5 bytes'],
  [{ tag: {} }, 'did you mean `tags`'],
])('%j is refused', async (wrong, message) => {
  await expect(joinSerf({ ...options, ...wrong })).rejects.toThrow(message);
});

test('a cluster of another program is refused, and one that is not there', async () => {
  const { address } = await fakeMemberlist({ a: 0 });
  await expect(joinSerf({ ...options, seeds: address })).rejects.toMatchObject({
    code: 'WRONG_CLUSTER',
  });
  await expect(joinSerf(options)).rejects.toMatchObject({ code: 'NO_ANSWER' });
});
