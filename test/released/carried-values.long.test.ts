/** Values above 512 B in a cluster with a released build, with and without identities. */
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
const SIZES = [510, 511, 59_000, 65_534, 65_535, ...Array.from({ length: 100 }, () => 2000)];

test.for([
  { release: FIRST_RELEASE, hasIdentities: false },
  { release: LAST_RELEASE, hasIdentities: false },
  { release: RELEASE_WITH_LOCKS, hasIdentities: false },
  { release: RELEASE_WITH_LOCKS, hasIdentities: true },
])(
  'all members get each value beside $release.commit, identities: $hasIdentities',
  { timeout: BUILD_MS_MAX },
  async ({ release, hasIdentities }, context) => {
    skipWithout(context, `the commit ${release.commit}`, () => release.isIn());
    release.build();
    const secret = drawSecret();
    const start = async (name: string, join = joinCluster) => {
      const node = await nodes.join(name, { secret, ...(hasIdentities && certified(name)) }, join);
      return node;
    };
    const [a, b] = [await start('a'), await start('b')];
    const old = await start('old', ({ leaveTimeoutMs: _newer, ...options } = {}) =>
      release.library().joinCluster(options),
    );
    await eventually(() =>
      expect([a, b, old].map(({ members }) => members.size)).toEqual([3, 3, 3]),
    );
    // The first release does not know requests for confirmation, and counts them as rejected.
    const replicas = release === FIRST_RELEASE ? 0 : 2;
    await a.map.set('first', 1, { replicas });
    for (const { map, name } of [a, old]) {
      for (const [i, size] of SIZES.entries())
        await map.set(`${name}${i}`, `${name}${i}`.padEnd(size));
    }
    await a.map.set('last', 'x'.repeat(65_534), { replicas, timeoutMs: 60_000 });
    expect([b, old].filter(({ map }) => map.has('last')).length).toBeGreaterThanOrEqual(replicas);
    const all = [a, b, old, await start('late')];
    await eventually(() => expect(all.map(({ map }) => map.size)).toEqual([212, 212, 212, 212]));
    for (const { map } of all) expect(new Map(map.entries())).toEqual(new Map(a.map.entries()));
    expect(old.counters().host?.rejected['message']).toBeUndefined();
  },
);
