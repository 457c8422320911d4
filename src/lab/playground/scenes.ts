/** What the run of a lesson has beside settings and clicks: roles, zones, commands, cut links. */
import type { ObservedRun } from '../../sim/scenario/scenario-design.ts';
import type { Scenario, ScenarioFault, ScenarioNode } from '../../sim/scenario/scenario.ts';
import { addressOf } from '../../sim/simulation.ts';
import { keySlot } from '../../systems/redis-cluster/slots.ts';
import { drawPeers } from '../designs/draw-peers.ts';
import type { heartbeatAdapter } from '../designs/heartbeat.ts';
import { redisRole } from '../designs/redis-role.ts';
import { isCrash, type Click } from './clicks.ts';
import { sceneIn, type PlaygroundSettings, type SceneName } from './settings.ts';

interface Additions extends Partial<Pick<Scenario, 'nodes' | 'start' | 'config' | 'faults'>> {
  /** Does before the start what a scenario cannot say. */
  prepare?(run: ObservedRun): void;
}

/** Its slot is 12,182, so the first master does not begin with it. */
export const SCENE_KEY = 'foo';
export const SCENE_SERVICE = 'web';
export const WRITE_DEFAULT = 'x=42';
export const SERVICE_BREAKS_MS = 4000;
export const SLOT_MOVES_MS = 3000;
/** Leaves the time to choose the voters for locks. */
export const SPLIT_MS = 30_000;
export const LAST_WRITE_MS = SPLIT_MS + 3000;
export const LOCK_MS = SPLIT_MS + 5000;
/** All have `keys` keys when the last node is cut off. Then n0 writes more. */
export const REPAIR = { keys: 200, cutMs: 10_000, writeMs: 11_000, healMs: 18_000 };

export function sceneOf(settings: PlaygroundSettings): Additions {
  const scene = sceneIn(settings);
  return scene === undefined ? {} : SCENES[scene.name](settings, scene.value ?? 0);
}

/** True if the changes of member lists would only distract. */
export function isAboutData({ scene }: PlaygroundSettings): boolean {
  return scene?.name === 'repair' || scene?.name === 'partition';
}

/** Pairs of nodes that cannot reach each other in the whole run. */
export function brokenLinks({ scene }: PlaygroundSettings): (readonly [number, number])[] {
  return scene?.name === 'broken-link' ? [[0, 1]] : [];
}

/** The nodes for which the picture shows the timeouts of the others. */
export function watchedNodes(settings: PlaygroundSettings, clicks: readonly Click[]): number[] {
  const stopped = clicks.flatMap((click) =>
    'nodes' in click && (isCrash(click) || click.type === 'pause') ? click.nodes : [],
  );
  return [...stopped, ...brokenLinks(settings).flat()];
}

const SCENES: Record<SceneName, (settings: PlaygroundSettings, value: number) => Additions> = {
  /** A run of `sim converge --peers 2`. The name of a host decides its random numbers. */
  strangers({ nodes, seed }) {
    const drawn = drawPeers(nodes, 2, seed);
    return {
      start: 'seeded',
      nodes: drawn.map((peers, i) => ({
        name: `node-${i}`,
        member: `n${i}`,
        config: { seeds: peers.map(addressOf) },
      })),
      prepare(run) {
        const hosts = run.hosts as Parameters<typeof heartbeatAdapter.introduce>[0];
        for (const host of hosts) {
          const entries = drawn[host.index]!.map((i) => hosts[i]!.call(({ ownEntry }) => ownEntry));
          host.call((protocol, env) => protocol.loadMembers(env, entries));
        }
      },
    };
  },
  heartbeats: (_, failureTimeoutMs) => ({
    config: { failureTimeoutMs, cleanupTimeoutMs: 2 * failureTimeoutMs },
  }),
  record({ scene }) {
    const [key, newValue] = (scene?.write ?? WRITE_DEFAULT).split('=');
    return { config: { key, value: '17', newValue } };
  },
  repair: ({ nodes }, missed) => ({
    // Within a zone, n0 would push the missed writes over its channel, before any comparison.
    nodes: named(nodes, (node) => ({
      config: { zones: node === 0, tags: { zone: node === 0 ? 'a' : 'b' } },
    })),
    faults: [
      ...syncing(nodes),
      command(1000, 0, 'map-fill', `old=${REPAIR.keys}*8`),
      command(REPAIR.writeMs, 0, 'map-fill', `new=${missed}*8`),
    ],
  }),
  'broken-link': (settings, helpers) => ({
    config: { helpers },
    faults: [
      {
        atMs: 1,
        type: 'pair-cut',
        pairs: brokenLinks(settings).map(([a, b]) => [`n${a}`, `n${b}`]),
      },
    ],
  }),
  /** n1 asks for a lock, and with two askers also the last node. A job starts the election. */
  partition: ({ nodes }, askers) => ({
    faults: [
      ...syncing(nodes),
      ...range(nodes).map((node) => command(1000, node, 'job', 'start@2000')),
      command(1000, 0, 'map-set', `${SCENE_KEY}=A`),
      command(SPLIT_MS + 1000, nodes - 1, 'map-set', `${SCENE_KEY}=B`),
      command(LAST_WRITE_MS, 0, 'map-set', `${SCENE_KEY}=C`),
      ...[1, nodes - 1]
        .slice(0, askers)
        .map((node) => command(LOCK_MS, node, 'lock', `lock-${node}@500`)),
    ],
  }),
  slots: ({ nodes }, nodeTimeoutMs) => ({
    config: { nodeTimeoutMs },
    nodes: named(nodes, (node) => ({ config: redisRole(node, nodes) })),
    faults: [command(SLOT_MOVES_MS, 0, 'take-slots', String(keySlot(SCENE_KEY)))],
  }),
  zones: ({ nodes }, isAware) => ({
    config: { zones: isAware === 1 },
    nodes: named(nodes, (node) => ({ zone: node < nodes / 2 ? 'east' : 'west' })),
  }),
  interval: ({ nodes }) => ({
    faults: [...syncing(nodes), command(100, 0, 'set', `${SCENE_KEY}=A`)],
  }),
  service: ({ nodes }) => ({
    faults: [
      ...syncing(nodes),
      command(100, 0, 'offer', `${SCENE_SERVICE}:80=passes`),
      command(SERVICE_BREAKS_MS, 0, 'offer', `${SCENE_SERVICE}:80=fails`),
    ],
  }),
};

function syncing(nodes: number): ScenarioFault[] {
  return range(nodes).map((i) => ({ atMs: 0, type: 'command', node: `n${i}`, command: 'sync' }));
}

function command(atMs: number, node: number, name: string, argument: string): ScenarioFault {
  return { atMs, type: 'command', node: `n${node}`, command: name, argument };
}

function named(nodes: number, of: (node: number) => Omit<ScenarioNode, 'name'>): ScenarioNode[] {
  return range(nodes).map((node) => ({ name: `n${node}`, ...of(node) }));
}

function range(length: number): number[] {
  return Array.from({ length }, (_, i) => i);
}
