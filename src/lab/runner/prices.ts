/**
 * What one node costs, for each item of a workload. The prices are fitted to the time and the peak
 * resident memory of runs with each design's default settings.
 */
import type { Workload } from './workload.ts';

export interface Cost {
  /** Time on one core of a usual machine. */
  readonly ms: number;
  /** Memory at the peak. */
  readonly bytes: number;
}

type Item = keyof ReturnType<typeof itemsOf>;

interface Prices {
  readonly microseconds: Partial<Record<Item, number>>;
  readonly bytes: Partial<Record<Item, number>>;
}

const PRICES: Readonly<Record<string, Prices>> = {
  // Its nodes share equal entries, so only a change costs much.
  hearsay: {
    microseconds: {
      seconds: 12,
      busySeconds: 80,
      entries: 0.05,
      joins: 2,
      leaves: 27,
      failures: 60,
      suspects: 18,
    },
    bytes: { node: 17e3, entries: 2.1, joins: 140, leaves: 400, failures: 100, suspects: 1500 },
  },
  serf: {
    microseconds: {
      seconds: 5,
      busySeconds: 45,
      entries: 6,
      entrySeconds: 0.025,
      joins: 15,
      leaves: 35,
      failures: 20,
    },
    bytes: { node: 13e3, entries: 150, joins: 360, leaves: 100, failures: 100, suspects: 600 },
  },
  heartbeat: wholeLists(0.45, 150),
  akka: wholeLists(3.5),
  cassandra: wholeLists(2),
  dynamo: wholeLists(1.5),
  fabric: wholeLists(4.5),
  // Its nodes keep a bitmap of slots for each member.
  'redis-cluster': wholeLists(10, 2500),
};

/** A guess, because a custom protocol can do anything. */
const CUSTOM: Prices = {
  microseconds: { seconds: 30, entries: 27, joins: 30, leaves: 30, failures: 500 },
  bytes: { node: 100e3, entries: 250 },
};

/** Added by the measures and audits of a scenario. */
export const MEASURE_PRICES: Prices = {
  microseconds: { seconds: 2, joins: 1.5, leaves: 3, failures: 16 },
  bytes: { node: 15e3, joins: 25, leaves: 150, failures: 110 },
};

export function pricesOf(design: string): Prices {
  return Object.hasOwn(PRICES, design) ? PRICES[design]! : CUSTOM;
}

export function priced(workload: Workload, { bytes, microseconds }: Prices): Cost {
  const items = itemsOf(workload);
  const total = (prices: Prices['bytes']): number =>
    Object.entries(prices).reduce((sum, [item, price]) => sum + items[item as Item] * price, 0);
  const { nodes } = workload;
  return { ms: (nodes * total(microseconds)) / 1000, bytes: nodes * total(bytes) };
}

/** `node` is the node itself, and `entries` the length of its list. */
function itemsOf({ newcomers, nodes, ...counts }: Workload) {
  const node = 1 + newcomers / nodes;
  return { ...counts, node, entries: nodes, entrySeconds: nodes * counts.seconds };
}

/** For a design whose messages carry whole lists, so that it costs the same without changes. */
function wholeLists(entrySeconds: number, bytesPerEntry = 250): Prices {
  return {
    microseconds: { seconds: 25, entrySeconds, joins: 1.5 },
    bytes: { node: 10e3, entries: bytesPerEntry, joins: 30 },
  };
}
