/** Damaged frames on encrypted connections: each is counted, one is logged, members go on. */
import { once } from 'node:events';
import { expect, test } from 'vitest';
import { encodeOpen, FrameKind } from '../../../src/core/index.ts';
import { drawSecret } from '../../../src/live/net/secret.ts';
import { hashCluster } from '../../../src/live/net/system-random.ts';
import type { Cluster } from '../../../src/entries/hearsay.ts';
import { keyringOf } from '../../../src/live/net/secret.ts';
import { StreamFrames } from '../../../src/live/net/stream-frames.ts';
import { dial, RAW_NODE_ID } from '../../live/net/raw-peer.ts';
import { eventually, Nodes } from '../../live/security/nodes.ts';

const CONNECTIONS = 20;
const nodes = new Nodes();
const secret = drawSecret();

type Damage = (first: Uint8Array, second: Uint8Array) => Uint8Array[];

test.for<[string, string, Damage]>([
  ['cut', 'cut', (first) => [first.subarray(0, 50)]],
  ['huge', 'length', (first) => [first.fill(0xff, 0, 4)]],
  ['out of order', 'auth', (first, second) => [second, first]],
])('a frame that is %s is rejected as `%s`', async ([, reason, damage]) => {
  const [a, b] = [await nodes.join('a', { secret }), await nodes.join('b', { secret })];
  a.receive('echo', ({ payload }) => payload);
  for (let i = 0; i < CONNECTIONS; i++) await sendDamaged(a, damage);
  await eventually(() => expect(a.counters().host!.rejected).toEqual({ [reason]: CONNECTIONS }));
  // One line, and one more for each ten seconds that a busy machine needs.
  expect(nodes.log.match(/a: rejected input .*once\)/g)).toHaveLength(1);
  expect(await b.send('a', 'echo', 7)).toBe(7);
  expect(nodes.log).not.toContain('failed');
});

/** Opens a connection with the key, sends two damaged messages, and closes it. */
async function sendDamaged({ self }: Cluster, damage: Damage): Promise<void> {
  const written: Uint8Array[] = [];
  const frames = new StreamFrames(keyringOf(secret), true, (bytes) => written.push(bytes));
  const socket = await dial(self.address);
  socket.write(written.pop()!);
  frames.push((await once(socket, 'data'))[0]);
  frames.next(); // Reads the greeting.
  const own = { lane: 'bulk', sender: RAW_NODE_ID, address: '127.0.0.1:9' } as const;
  const open = { ...own, receiver: self.nodeId, clusterHash: hashCluster('default') };
  frames.write(FrameKind.Open, encodeOpen(open, frames.keyId));
  frames.write(FrameKind.Message, new Uint8Array(100));
  frames.write(FrameKind.Message, new Uint8Array(100));
  const [opening, first, second] = written;
  socket.resume().end(Buffer.concat([opening!, ...damage(first!, second!)]));
  await new Promise((resolve) => socket.on('close', resolve));
}
