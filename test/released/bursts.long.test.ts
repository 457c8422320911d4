/**
 * Members of a release among current ones, when all 201 change or start at once. Speed is compared
 * with 0.6, which predates protocol level 3. Against the same protocol, chance would decide.
 */
import { expect, test } from 'vitest';
import { hearsayConfig, type hearsay } from '../../src/entries/designs/hearsay.ts';
import { addressOf, Simulation } from '../../src/entries/sim.ts';
import { LAST_RELEASE, RELEASE_0_6 } from './build.ts';
import { mixedDesign, releasedDesign } from './mixed-design.ts';
import { requireRelease } from './required-release.ts';

const NAMES = Array.from({ length: 201 }, (_, i) => `n${i}`);
const NETWORK = { latency: { type: 'uniform', minMs: 0.2, maxMs: 2 }, loss: 0.01 } as const;
const [FIRST_TAGS, SECOND_TAGS] = [{ meta: 'a'.repeat(200) }, { meta: 'b'.repeat(200) }];
/** Several times what 0.6 needs, in simulated time. */
const LIMIT_MS = 120_000;
const STEP_MS = 100;
const OLD_RELEASES = [RELEASE_0_6, LAST_RELEASE];

for (const release of OLD_RELEASES) requireRelease(release);

function openCluster(design: typeof hearsay, seeds: readonly string[]) {
  const sim = new Simulation({ design, seed: 1, network: NETWORK });
  const troubles: unknown[] = [];
  sim.on((_host, event) => {
    if (event.type === 'member-failed' || event.type === 'member-outdated') troubles.push(event);
  });
  const streams = seeds.length > 0 ? 'unknown' : 'yes';
  const hosts = NAMES.map((name) =>
    sim.add(name, hearsayConfig({ name, seeds, streams, tags: FIRST_TAGS })),
  );
  /** Runs until the viewers have synced, and list all with these tags. Returns the time taken. */
  const converge = ({ meta }: typeof FIRST_TAGS, viewers = hosts): number => {
    const isBehind = ({ protocol }: (typeof hosts)[number]): boolean =>
      protocol.isSyncing ||
      protocol.live < NAMES.length ||
      NAMES.some((name) => protocol.member(name)?.tags['meta'] !== meta);
    let ms = 0;
    for (; ms < LIMIT_MS && viewers.some(isBehind); ms += STEP_MS) sim.run(STEP_MS);
    expect(viewers.filter(isBehind).map(({ name }) => name)).toEqual([]);
    return ms;
  };
  return { sim, hosts, converge, troubles };
}

function changeTags(design: typeof hearsay) {
  const cluster = openCluster(design, []);
  const { sim, hosts } = cluster;
  const infos = hosts.map((host) => host.call((node) => node.info));
  for (const host of hosts) host.call((node, env) => node.loadMembers(env, infos));
  sim.run(3000);
  for (const host of hosts) host.call((node, env) => node.setTags(env, SECOND_TAGS));
  return cluster;
}

test('when all change a tag, an old member converges no slower than an all-old cluster', () => {
  const allOldMs = changeTags(releasedDesign(RELEASE_0_6)).converge(SECOND_TAGS);
  const { sim, converge, troubles } = changeTags(
    mixedDesign((name) => name === 'n100', RELEASE_0_6),
  );
  expect(converge(SECOND_TAGS, [sim.host('n100')])).toBeLessThanOrEqual(allOldMs);
  converge(SECOND_TAGS);
  expect(troubles).toEqual([]);
});

test.for(
  OLD_RELEASES.flatMap((release) => [
    { release, role: 'seed', old: 'n0' },
    { release, role: 'newcomer', old: 'n200' },
  ]),
)('a mass start with a $role running $release.commit ends in one cluster', ({ release, old }) => {
  const design = mixedDesign((name) => name === old, release);
  const { hosts, converge, troubles } = openCluster(design, [addressOf(0)]);
  for (const host of hosts.slice(1)) host.call((node, env) => node.startInitialSync(env));
  converge(FIRST_TAGS);
  expect(troubles).toEqual([]);
});

const isOdd = (name: string): boolean => Number(name.slice(1)) % 2 === 1;

test('a mass start in which half are old is no slower than an all-old one', () => {
  const [allOldMs, mixedMs] = [releasedDesign(RELEASE_0_6), mixedDesign(isOdd, RELEASE_0_6)].map(
    (design) => openCluster(design, [addressOf(0)]).converge(FIRST_TAGS),
  );
  expect(mixedMs).toBeLessThanOrEqual(allOldMs!);
});

test.for(OLD_RELEASES)('members running $commit keep the tags of failed members', (release) => {
  const { sim, hosts, converge } = changeTags(mixedDesign(isOdd, release));
  converge(SECOND_TAGS);
  sim.run(30_000);
  const seen: unknown[] = [];
  sim.on((_host, event) => event.type === 'member-failed' && seen.push(event.member.tags['meta']));
  for (const { name } of hosts.slice(151)) sim.apply({ type: 'power-off', node: name });
  sim.run(25_000);
  expect([seen.length, new Set(seen)]).toEqual([151 * 50, new Set([SECOND_TAGS.meta])]);
});
