/**
 * Collects the metrics of the processes behind one address. A scrape reaches any of them, so
 * without this the counters of different processes would take turns in one series.
 */
import { isObject } from '../../core/arguments.ts';
import { printable } from '../../core/printable.ts';
import type { LiveCluster } from '../../live/live-cluster.ts';
import {
  linePattern,
  linesOf,
  metrics,
  withLabel,
  type Metric,
} from '../../live/metrics/metric.ts';
import { METRICS, readMetrics, type Reading } from '../../live/metrics/read-metrics.ts';
import { PeerGroup } from '../peer-group.ts';

/** Each has some hundred series. */
const MEMBERS_MAX = 128;
/** More than any metric has: services have 512. */
const LINES_MAX = 1024;
/** Prometheus waits 10 s by default, and one blocked process must not hide the others. */
const REPLY_MS = 2000;

const UP = metrics<boolean>({
  hearsay_member_up: {
    help: '1 if the group member returned its metrics, otherwise 0. Absent without a group.',
    read: Number,
  },
})[0]!;

export const GROUP_METRICS: readonly Metric<never>[] = [UP, ...METRICS];

const groups = new WeakMap<LiveCluster, Map<string, MetricsGroup>>();

/** Returns the same group for the same name, because an application may have several routes. */
export function groupOf(live: LiveCluster, name: string): MetricsGroup {
  const byName = groups.getOrInsertComputed(live, () => new Map());
  return byName.getOrInsertComputed(name, () => new MetricsGroup(live, name));
}

export class MetricsGroup {
  readonly #live: LiveCluster;
  readonly #peers: PeerGroup;
  readonly #patterns = METRICS.map((metric) => [metric.name, linePattern(metric)] as const);
  #reading: Promise<Reading> | undefined;

  constructor(live: LiveCluster, name: string) {
    this.#live = live;
    const listener = { added: () => {}, removed: () => {}, received: () => readMetrics(live) };
    this.#peers = new PeerGroup(live.cluster, 'metrics', name, listener);
    this.#peers.open();
  }

  /** Simultaneous scrapes share one round of messages. Never rejects because of another member. */
  read(): Promise<Reading> {
    return (this.#reading ??= this.#collect().finally(() => (this.#reading = undefined)));
  }

  async #collect(): Promise<Reading> {
    const members = this.#members();
    const readings = await Promise.all(
      members.map(async (member): Promise<Reading> => {
        const reading = await this.#readingOf(member);
        return { ...reading, [UP.name]: linesOf(UP, reading !== undefined) };
      }),
    );
    const linesOfAll = (name: string): string[] =>
      members
        .map(printable)
        .flatMap((member, i) =>
          (readings[i]![name] ?? []).map((line) => withLabel(line, 'member', member)),
        );
    return Object.fromEntries(GROUP_METRICS.map(({ name }) => [name, linesOfAll(name)]));
  }

  /** Sorted, so that each process chooses the same ones at the limit. */
  #members(): string[] {
    const { cluster, warnOnce } = this.#live;
    const members = [cluster.name, ...this.#peers].sort();
    if (members.length > MEMBERS_MAX)
      warnOnce(`metrics: a group reports at most ${MEMBERS_MAX} members: use smaller groups`);
    return members.slice(0, MEMBERS_MAX);
  }

  async #readingOf(member: string): Promise<Reading | undefined> {
    if (member === this.#live.cluster.name) return readMetrics(this.#live);
    const reply = await this.#peers.send(member, undefined, REPLY_MS).catch(() => undefined);
    return this.#isReading(reply) ? reply : undefined;
  }

  /** One wrong line would make Prometheus refuse the metrics of all members. */
  #isReading(reply: unknown): reply is Reading {
    if (!isObject(reply) || !('hearsay_node_info' in reply)) return false;
    return this.#patterns.every(([name, pattern]) => {
      const lines = (reply as Record<string, unknown>)[name] ?? [];
      const isLine = (line: unknown): boolean => typeof line === 'string' && pattern.test(line);
      return Array.isArray(lines) && lines.length <= LINES_MAX && lines.every(isLine);
    });
  }
}
