/** Members of the last release among current ones, when all 201 change or start at once. */
import { expect, test } from 'vitest';
import type { HearsayEnv } from '../../src/cluster/protocol/features.ts';
import type { hearsay } from '../../src/cluster/protocol/index.ts';
import type { HearsayProtocol } from '../../src/cluster/protocol/protocol.ts';
import { hearsayConfig } from '../../src/membership/contract/config.ts';
import { addressOf, Simulation } from '../../src/sim/simulation.ts';
import { mixedDesign } from './mixed-design.ts';
import { requireRelease } from './required-release.ts';

const NAMES = Array.from({ length: 201 }, (_, i) => `n${i}`);
const NETWORK = { latency: { type: 'uniform', minMs: 0.2, maxMs: 2 }, loss: 0.01 } as const;
const [FIRST_TAGS, SECOND_TAGS] = [{ meta: 'a'.repeat(200) }, { meta: 'b'.repeat(200) }];
const VALUE = { kind: 'bytes', bytes: new Uint8Array(60) } as const;
/** Several times what a burst needs, in simulated time. */
const LIMIT_MS = 120_000;
const STEP_MS = 100;
/** The same protocol takes this much longer in one run than in another. */
const NOISE = 1.25;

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

function runningCluster(design: typeof hearsay) {
  const cluster = openCluster(design, []);
  const { sim, hosts } = cluster;
  const infos = hosts.map((host) => host.call((node) => node.info));
  for (const host of hosts) host.call((node, env) => node.loadMembers(env, infos));
  sim.run(3000);
  return cluster;
}

function changeTags(design: typeof hearsay) {
  const cluster = runningCluster(design);
  for (const host of cluster.hosts) host.call((node, env) => node.setTags(env, SECOND_TAGS));
  return cluster;
}

const isOdd = (name: string): boolean => Number(name.slice(1)) % 2 === 1;

test('when all change a tag, a single old member keeps up', () => {
  const { converge, troubles } = changeTags(mixedDesign((name) => name === 'n100'));
  converge(SECOND_TAGS);
  expect(troubles).toEqual([]);
});

type Act = (node: HearsayProtocol, env: HearsayEnv) => void;

test.for<{ what: string; act: Act }>([
  { what: 'change a tag', act: (node, env) => node.setTags(env, SECOND_TAGS) },
  { what: 'write', act: ({ data }, env) => data.set(env, 'skill', VALUE) },
])('when all $what, a mixed cluster is about as fast as one of the last release', ({ act }) => {
  const simulatedMs = (isOld: (name: string) => boolean): number => {
    const { sim, hosts } = runningCluster(mixedDesign(isOld));
    const fromMs = sim.elapsedMs;
    let changes = 0;
    sim.on(({ name }, event) => {
      if (event.type === 'member-updated') changes++;
      if (event.type === 'state-changed' && event.name !== name) changes++;
    });
    for (const host of hosts) host.call(act);
    expect(sim.runUntil(() => changes === hosts.length * (hosts.length - 1), LIMIT_MS)).toBe(true);
    return sim.elapsedMs - fromMs;
  };
  expect(simulatedMs(isOdd)).toBeLessThanOrEqual(NOISE * simulatedMs(() => true));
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
