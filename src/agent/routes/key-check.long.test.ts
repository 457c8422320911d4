import { expect, test } from 'vitest';
import { withCode } from '../../../test/support/with-code.ts';
import { Agents } from '../../../test/agent/agents.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { HearsayClient } from '../../entries/client.ts';
import type { Keys } from '../../live/keys/keys.ts';
import { parseSecret } from '../../live/net/secret.ts';
import { checkRemoval, checkUse } from './key-check.ts';

const agents = new Agents();
const [first, second] = [1, 2].map((byte) => Buffer.alloc(32, byte).toString('base64'));

test.for(['HTTP', 'the control socket'])(
  'a key change over %s needs force to lock a member out',
  async (way) => {
    const secret = [first!, second!];
    const { agent, address, client } = await agents.start({ name: 'a', http: '0', secret });
    const b = await agents.start({ name: 'b', secret: first, seeds: [address] });
    const caller = way === 'HTTP' ? new HearsayClient({ url: agent.url }) : client;
    const [old, fresh] = secret.map((text) => parseSecret(text).fingerprint);
    await expect(caller.useKey(fresh!)).rejects.toThrow(withCode('BAD_KEY', /^b .*`force`$/));
    await b.client.addKey(second!);
    expect(await caller.useKey(fresh!)).toEqual({ unconfirmed: [] });
    await expect(caller.removeKey(old!)).rejects.toThrow(
      withCode('BAD_KEY', / from b, .*`force`$/),
    );
    expect(agent.cluster.members.size).toBe(2);
    await caller.removeKey(old!, true);
    expect(await caller.keys()).toEqual([{ fingerprint: fresh, used: true }]);
  },
);

test('members that do not report their keys are named', async () => {
  const cluster = {
    name: 'a',
    phase: 'running',
    members: [{ name: 'a' }, { name: 'b' }, { name: 'released' }],
    async *query() {
      yield { from: 'b', value: ['fresh-too', 'fresh'] };
    },
  } as unknown as Cluster;
  const keys = { list: () => [{ fingerprint: 'fresh', used: false }] } as unknown as Keys;
  expect(await checkUse({ cluster, keys }, 'fresh')).toEqual(['released']);
  expect(await checkRemoval({ cluster, keys }, 'fresh')).toEqual(['released']);
});
