/** Events above 63 KiB in a cluster with a released build, with and without identities. */
import { expect, test } from 'vitest';
import { joinCluster } from '../../src/entries/hearsay.ts';
import { drawSecret } from '../../src/entries/net.ts';
import { certifier } from '../live/security/certifier.ts';
import { eventually, Nodes } from '../live/security/nodes.ts';
import { BUILD_MS_MAX } from '../support/ensure-built.ts';
import { skipWithout } from '../support/required-tool.ts';
import { FIRST_RELEASE, LAST_RELEASE, RELEASE_WITH_LOCKS } from './build.ts';

const nodes = new Nodes();
const certified = certifier(nodes);

test.for([
  { release: FIRST_RELEASE, hasIdentities: false },
  { release: LAST_RELEASE, hasIdentities: false },
  { release: RELEASE_WITH_LOCKS, hasIdentities: false },
  { release: RELEASE_WITH_LOCKS, hasIdentities: true },
])(
  'the member of $release.commit gets gaps for large events only, identities: $hasIdentities',
  { timeout: BUILD_MS_MAX },
  async ({ release, hasIdentities }, context) => {
    skipWithout(context, `the commit ${release.commit}`, () => release.isIn());
    release.build();
    const secret = drawSecret();
    const start = async (name: string, join = joinCluster) => {
      const node = await nodes.join(name, { secret, ...(hasIdentities && certified(name)) }, join);
      const topic = node.topic<Uint8Array>('t');
      const got: unknown[] = [];
      topic.on((is) => got.push(is.type === 'gap' ? [is.from, is.to] : is.value.length), {
        replay: true,
      });
      return { node, got, publish: (bytes: number) => topic.publish(new Uint8Array(bytes)) };
    };
    const [a, b] = [await start('a'), await start('b')];
    const old = await start('old', ({ leaveTimeoutMs: _newer, ...options } = {}) =>
      release.library().joinCluster(options),
    );
    await eventually(() => expect(b.node.members.size).toBe(3));
    const limit = (hasIdentities ? 62 : 63) * 1024;
    const sizes = [1, 2 ** 20, limit, limit + 1];
    await Promise.all(sizes.map(b.publish)); // It has no channel to the old member yet.
    await eventually(() => expect(old.got).toEqual([1, [2, 2], limit, [4, 4]]));
    sizes.push(2);
    await b.publish(2);
    await eventually(() => expect(old.got.slice(4)).toEqual([2]));
    await expect(b.publish(limit + 1)).rejects.toMatchObject({ code: 'EVENT_TOO_LARGE' });
    const late = await start('late');
    await eventually(() => expect(a.got).toEqual(sizes));
    await eventually(() => expect(late.got).toEqual(sizes));
    expect(old.node.counters().host?.rejected['message']).toBeUndefined();
  },
);
