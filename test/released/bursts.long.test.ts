/** Members of the last release among current ones, when all 201 change or start at once. */
import { expect, test } from 'vitest';
import type { hearsay } from '../../src/cluster/protocol/index.ts';
import { hearsayConfig } from '../../src/membership/contract/config.ts';
import { addressOf, Simulation } from '../../src/sim/simulation.ts';
import { mixedDesign } from './mixed-design.ts';
import { requireRelease } from './required-release.ts';

const NAMES = Array.from({ length: 201 }, (_, i) => `n${i}`);
const NETWORK = { latency: { type: 'uniform', minMs: 0.2, maxMs: 2 }, loss: 0.01 } as const;
const [FIRST_TAGS, SECOND_TAGS] = [{ meta: 'a'.repeat(200) }, { meta: 'b'.repeat(200) }];
/** Several times what a burst needs, in simulated time. */
const LIMIT_MS = 120_000;
const STEP_MS = 100;

requireRelease();

function openCluster(design: typeof hearsay, seeds: readonly string[]) {
  const sim = new Simulation({ design, seed: 1, network: NETWORK });
  const troubles: unknown[] = [];
  sim.on((_host, event) => {
    if (event.type === 'member-failed') troubles.push(event);
  });
  const streams = seeds.length > 0 ? 'unknown' : 'yes';
  const hosts = NAMES.map((name) =>
    sim.add(name, hearsayConfig({ name, seeds, streams, tags: FIRST_TAGS })),
  );
  /** Runs until all have synced, and list each other with these tags. */
  const converge = ({ meta }: typeof FIRST_TAGS): void => {
    const isBehind = ({ protocol }: (typeof hosts)[number]): boolean =>
      (protocol.progress ?? protocol).isSyncing ||
      protocol.live < NAMES.length ||
      NAMES.some((name) => protocol.member(name)?.tags['meta'] !== meta);
    for (let ms = 0; ms < LIMIT_MS && hosts.some(isBehind); ms += STEP_MS) sim.run(STEP_MS);
    expect(hosts.filter(isBehind).map(({ name }) => name)).toEqual([]);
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

const isOdd = (name: string): boolean => Number(name.slice(1)) % 2 === 1;

test('when all change a tag, a single old member keeps up', () => {
  const { converge, troubles } = changeTags(mixedDesign((name) => name === 'n100'));
  converge(SECOND_TAGS);
  expect(troubles).toEqual([]);
});

test.for([
  { old: 'the seed', isOld: (name: string) => name === 'n0' },
  { old: 'one newcomer', isOld: (name: string) => name === 'n200' },
  { old: 'every other newcomer', isOld: isOdd },
])('a mass start ends in one cluster if $old is old', ({ isOld }) => {
  const { hosts, converge, troubles } = openCluster(mixedDesign(isOld), [addressOf(0)]);
  for (const host of hosts.slice(1)) host.call((node, env) => node.startInitialSync(env));
  converge(FIRST_TAGS);
  expect(troubles).toEqual([]);
});

test('old members keep the tags of failed members', () => {
  const { sim, hosts, converge } = changeTags(mixedDesign(isOdd));
  converge(SECOND_TAGS);
  sim.run(30_000);
  const seen: unknown[] = [];
  sim.on((_host, event) => event.type === 'member-failed' && seen.push(event.member.tags['meta']));
  for (const { name } of hosts.slice(151)) sim.apply({ type: 'power-off', node: name });
  sim.run(25_000);
  expect([seen.length, new Set(seen)]).toEqual([151 * 50, new Set([SECOND_TAGS.meta])]);
});
