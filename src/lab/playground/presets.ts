/** Gossip of known systems, with their documented defaults. */
import type { RumorMode } from '../../systems/rumor/config.ts';
import { pushPullMs } from '../../systems/serf/member-list.ts';

export interface PlaygroundPreset {
  readonly title: string;
  /** How news spreads. */
  readonly news: {
    readonly mode: RumorMode;
    readonly stop: 'none' | 'transmit-limited' | 'blind-counter';
    /** Parameter of the stop rule. */
    k(nodes: number): number;
    pace(nodes: number): Pace;
    /** Says which news spreads like this in the system. */
    readonly about: { readonly en: string; readonly zh: string };
    /** Time from one exchange of everything to the next, which is not simulated. */
    exchangeMs?(nodes: number): number;
    /** Fraction of messages with room for the news. Default: all. */
    room?(nodes: number): number;
    readonly nodesMax: number;
  };
  /** How nodes detect failures. */
  readonly members: {
    readonly design: string;
    readonly config: Readonly<Record<string, unknown>>;
    readonly pace: Pace;
    /** Options of the design for these settings, if it has them. */
    readonly options: {
      readonly fanout?: string;
      readonly intervalMs?: string;
      readonly mode?: string;
    };
    /** Time after which the failure detector knows the usual intervals. */
    readonly settledMs: number;
    /** Largest cluster that runs at least as fast as real time in a browser. */
    readonly nodesMax: number;
  };
}

/** Number of contacts in a round, and the time from one round to the next. */
export interface Pace {
  readonly fanout: number;
  readonly intervalMs: number;
}

export const NEWS_NODES_MAX = 50_000;

/** memberlist sends an update `mult` times the number of digits of the cluster size. */
function transmissions(mult: number): (nodes: number) => number {
  return (nodes) => mult * String(nodes).length;
}

const MEMBERLIST: Pace = { fanout: 3, intervalMs: 200 };

/** memberlist exchanges everything more rarely in large clusters. */
function memberlistExchange(pushPullIntervalMs: number): (nodes: number) => number {
  return (nodes) => pushPullMs({ pushPullIntervalMs }, nodes);
}

const memberlistNews = {
  mode: 'push',
  stop: 'transmit-limited',
  k: transmissions(4),
  pace: () => MEMBERLIST,
  nodesMax: NEWS_NODES_MAX,
} as const;

const memberlistMembers = {
  design: 'serf',
  config: {},
  pace: MEMBERLIST,
  options: { fanout: 'gossipNodes', intervalMs: 'gossipIntervalMs' },
  settledMs: 5000,
  nodesMax: 500,
} as const;

/** A Redis node pings another one if it got no news of it for half of the node timeout. */
const REDIS_PING_MS = 7500;
/** It decides ten times a second, and pings at least one node each second. */
const REDIS_TICK_MS = 100;

/**
 * Gossip also reports replies to other nodes, which saves pings. The design `redis-cluster` sends
 * 5.8 each second in a cluster of 100 nodes, and 12 with 400.
 */
function redisPace(nodes: number): Pace {
  const pingsMax = ((nodes - 1) * 1000) / REDIS_PING_MS;
  const pingsPerSecond = Math.max(1, Math.min(pingsMax, 0.58 * Math.sqrt(nodes)));
  const intervalMs = Math.max(REDIS_TICK_MS, Math.round(1000 / pingsPerSecond));
  return { intervalMs, fanout: Math.max(1, Math.round((pingsPerSecond * intervalMs) / 1000)) };
}

/** Each message names a tenth of the nodes, at least three. */
function redisRoom(nodes: number): number {
  return Math.min(1, Math.max(3, Math.floor(nodes / 10)) / Math.max(1, nodes - 2));
}

export const PRESETS = {
  hearsay: {
    title: 'hearsay',
    news: {
      ...memberlistNews,
      exchangeMs: () => 30_000,
      about: {
        en:
          'This is how membership changes spread. Events use a broadcast tree, so each node ' +
          'gets one copy.',
        zh: '成员变化这样传播；事件则沿树传播，每个节点只收到一份。',
      },
    },
    members: {
      ...memberlistMembers,
      design: 'hearsay',
      options: { fanout: 'gossipFanout', intervalMs: 'gossipIntervalMs' },
      nodesMax: 2000,
    },
  },
  consul: {
    title: 'Consul',
    news: {
      ...memberlistNews,
      exchangeMs: memberlistExchange(30_000),
      about: {
        en: 'This is how membership changes and events spread.',
        zh: '成员变化和事件这样传播。',
      },
    },
    members: memberlistMembers,
  },
  cassandra: {
    title: 'Cassandra',
    // Each node compares all states with one other node per second, so news never ends.
    news: {
      mode: 'push-pull',
      stop: 'none',
      k: () => 1,
      pace: () => ({ fanout: 1, intervalMs: 1000 }),
      nodesMax: NEWS_NODES_MAX,
      about: { en: 'This is how node state spreads.', zh: '节点状态这样传播。' },
    },
    members: {
      design: 'cassandra',
      config: {},
      pace: { fanout: 1, intervalMs: 1000 },
      options: { intervalMs: 'gossipIntervalMs' },
      settledMs: 30_000,
      nodesMax: 400,
    },
  },
  'redis-cluster': {
    title: 'Redis Cluster',
    news: {
      mode: 'push-pull',
      stop: 'none',
      k: () => 1,
      pace: redisPace,
      room: redisRoom,
      nodesMax: 1000,
      about: {
        en: 'This is how new nodes are discovered: each message lists a tenth of the nodes.',
        zh: '新节点这样被获知：每条消息只包含十分之一的节点。',
      },
    },
    members: {
      design: 'redis-cluster',
      config: {},
      pace: { fanout: 1, intervalMs: 1000 },
      options: {},
      settledMs: 5000,
      nodesMax: 100,
    },
  },
  alertmanager: {
    title: 'Alertmanager',
    news: {
      ...memberlistNews,
      k: transmissions(3),
      exchangeMs: memberlistExchange(60_000),
      about: {
        en: 'This is how silences and the notification log spread.',
        zh: '静默规则和通知日志这样传播。',
      },
    },
    members: { ...memberlistMembers, config: { pushPullIntervalMs: 60_000 } },
  },
  fabric: {
    title: 'Fabric',
    news: {
      mode: 'push',
      stop: 'blind-counter',
      k: () => 1,
      pace: () => ({ fanout: 3, intervalMs: 10 }),
      nodesMax: NEWS_NODES_MAX,
      about: {
        en:
          'This is how blocks spread. Peers that miss one pull it within seconds (not ' +
          'simulated).',
        zh: '区块这样传播。漏掉的节点在几秒内自行拉取（未模拟）。',
      },
    },
    members: {
      design: 'fabric',
      config: {},
      pace: { fanout: 3, intervalMs: 5000 },
      options: { fanout: 'fanout', intervalMs: 'aliveIntervalMs' },
      settledMs: 5000,
      nodesMax: 100,
    },
  },
  textbook: {
    title: 'Textbook',
    news: {
      mode: 'push',
      stop: 'none',
      k: () => 1,
      pace: () => ({ fanout: 1, intervalMs: 1000 }),
      nodesMax: NEWS_NODES_MAX,
      about: { en: 'This is the model from Demers et al.', zh: '这是 Demers 等人的模型。' },
    },
    members: {
      design: 'heartbeat',
      config: {},
      pace: { fanout: 3, intervalMs: 500 },
      options: { fanout: 'fanout', intervalMs: 'gossipIntervalMs', mode: 'mode' },
      settledMs: 5000,
      nodesMax: 300,
    },
  },
} as const satisfies Readonly<Record<string, PlaygroundPreset>>;

export type PresetName = keyof typeof PRESETS;
