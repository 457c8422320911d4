/** A cache in a cluster with a released build, which has none, with and without identities. */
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
  'the member of $release.commit gets nothing and is not awaited, identities: $hasIdentities',
  { timeout: BUILD_MS_MAX },
  async ({ release, hasIdentities }, context) => {
    skipWithout(context, `the commit ${release.commit}`, () => release.isIn());
    release.build();
    const secret = drawSecret();
    const start = (name: string, join = joinCluster) =>
      nodes.join(name, { secret, ...(hasIdentities && certified(name)) }, join);
    const [a, b] = [await start('a'), await start('b')];
    const old = await start('old', ({ leaveTimeoutMs: _newer, ...options } = {}) =>
      release.library().joinCluster(options),
    );
    await eventually(() => expect([a, b].map(({ members }) => members.size)).toEqual([3, 3]));
    const [here, there] = [a.cache('x'), b.cache('x')];
    await here.set('k', 'x'.repeat(100_000));
    expect(await there.getOrLoad('k', () => '')).toHaveLength(100_000);
    expect(await there.delete('k')).toEqual({ confirmed: ['a'], unconfirmed: [], found: true });
    expect(await here.get('k')).toBeUndefined();
    expect(old.counters().host?.rejected['message']).toBeUndefined();
  },
);
