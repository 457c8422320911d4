/** Queries above 1 kB in a cluster with a released build, with and without identities. */
import { expect, test } from 'vitest';
import { joinCluster, type Cluster } from '../../src/entries/hearsay.ts';
import { drawSecret } from '../../src/entries/net.ts';
import { certifier } from '../live/security/certifier.ts';
import { eventually, Nodes } from '../live/security/nodes.ts';
import { BUILD_MS_MAX } from '../support/ensure-built.ts';
import { skipWithout } from '../support/required-tool.ts';
import { FIRST_RELEASE, LAST_RELEASE, RELEASE_WITH_LOCKS } from './build.ts';

const nodes = new Nodes();
const certified = certifier(nodes);
const LARGEST = 'x'.repeat(65_534);

async function ask(from: Cluster, payload?: string) {
  const answers: Record<string, unknown> = {};
  for await (const answer of from.query('report', payload, { timeoutMs: 30_000 }))
    answers[answer.from] = 'error' in answer ? answer.error.why : answer.value === LARGEST;
  return answers;
}

test.for([
  { release: FIRST_RELEASE, hasIdentities: false },
  { release: LAST_RELEASE, hasIdentities: false },
  { release: RELEASE_WITH_LOCKS, hasIdentities: false },
  { release: RELEASE_WITH_LOCKS, hasIdentities: true },
])(
  'only the member of $release.commit is refused, identities: $hasIdentities',
  { timeout: BUILD_MS_MAX },
  async ({ release, hasIdentities }, context) => {
    skipWithout(context, `the commit ${release.commit}`, () => release.isIn());
    release.build();
    const secret = drawSecret();
    const start = async (name: string, join = joinCluster) => {
      const node = await nodes.join(name, { secret, ...(hasIdentities && certified(name)) }, join);
      node.answer('report', ({ payload }) => payload ?? (name === 'old' ? 'small' : LARGEST));
      return node;
    };
    const [a, b] = [await start('a'), await start('b')];
    const old = await start('old', ({ leaveTimeoutMs: _newer, ...options } = {}) =>
      release.library().joinCluster(options),
    );
    await eventually(() =>
      expect([a, b, old].map(({ members }) => members.size)).toEqual([3, 3, 3]),
    );
    expect(await ask(a, LARGEST)).toEqual({ a: true, b: true, old: 'too-large' });
    expect(await ask(old)).toEqual({ a: 'too-large', b: 'too-large', old: false });
    expect(old.counters().host?.rejected['message']).toBeUndefined();
  },
);
