/** What the run of a lesson has beside settings and clicks: roles, zones, commands, cut links. */
import { Xoshiro128 } from '../../../core/index.ts';
import type { Scenario, ScenarioFault, ScenarioNode } from '../../../sim/scenario/scenario.ts';
import { addressOf } from '../../../sim/simulation.ts';
import { randomSample } from '../../../systems/random-sample.ts';
import { keySlot, SLOTS } from '../../../systems/redis-cluster/slots.ts';
import type { PlaygroundSettings, SceneName } from '../settings.ts';

type Additions = Partial<Pick<Scenario, 'nodes' | 'start' | 'config' | 'faults'>>;
type Scene = (settings: PlaygroundSettings, value: number) => Additions;

/** Its slot is 12,182, so the first master does not begin with it. */
export const SCENE_KEY = 'foo';
export const SCENE_SERVICE = 'web';
export const SLOT_MOVES_MS = 3000;
export const SPLIT_MS = 5000;
export const LAST_WRITE_MS = 8000;

export function sceneOf(settings: PlaygroundSettings): Additions {
  const { scene } = settings;
  return scene === undefined ? {} : SCENES[scene.name](settings, scene.value ?? 0);
}

/** Pairs of nodes that cannot reach each other in the whole run. */
export function brokenLinks({ scene }: PlaygroundSettings): (readonly [number, number])[] {
  return scene?.name === 'broken-link' ? [[0, 1]] : [];
}

const SCENES: Readonly<Record<SceneName, Scene>> = {
  strangers({ nodes, seed }) {
    const random = new Xoshiro128(seed, 'peers');
    const othersOf = (node: number): number[] => range(nodes).filter((other) => other !== node);
    return {
      start: 'seeded',
      nodes: named(nodes, (node) => ({
        config: { seeds: randomSample(othersOf(node), 2, random).map(addressOf) },
      })),
    };
  },
  repair: ({ nodes }, keys) => ({
    faults: [...syncing(nodes), command(2500, 0, 'map-fill', `key=${keys}*8`)],
  }),
  'broken-link': (settings, helpers) => ({
    config: { helpers: helpers },
    faults: [
      {
        atMs: 1,
        type: 'pair-cut',
        pairs: brokenLinks(settings).map(([a, b]) => [`n${a}`, `n${b}`]),
      },
    ],
  }),
  writes: ({ nodes }) => ({
    faults: [
      ...syncing(nodes),
      command(1000, 0, 'map-set', `${SCENE_KEY}=A`),
      command(6000, nodes - 1, 'map-set', `${SCENE_KEY}=B`),
      command(LAST_WRITE_MS, 0, 'map-set', `${SCENE_KEY}=C`),
    ],
  }),
  locks: ({ nodes }) => ({
    faults: [1000, ...range(30).map((i) => 29_000 + 2000 * i)].flatMap((atMs) =>
      range(nodes).map((node) => command(atMs, node, 'lock', `n${node}-${atMs}@500`)),
    ),
  }),
  slots({ nodes }, nodeTimeoutMs) {
    const masters = Math.floor(nodes / 2);
    const first = (master: number): number => Math.floor((master * SLOTS) / masters);
    return {
      config: { nodeTimeoutMs },
      nodes: named(nodes, (i) => ({
        config:
          i < masters
            ? { slots: `${first(i)}-${first(i + 1) - 1}` }
            : { replicaOf: `n${i % masters}` },
      })),
      faults: [command(SLOT_MOVES_MS, 0, 'take-slots', String(keySlot(SCENE_KEY)))],
    };
  },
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
      command(4000, 0, 'offer', `${SCENE_SERVICE}:80=fails`),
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
