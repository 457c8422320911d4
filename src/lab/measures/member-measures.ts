/** The measures of a scenario that read the member lists. */
import type { Peer } from '../../core/index.ts';
import { episodesOf } from '../../sim/scenario/episodes.ts';
import type { ObservedRun } from '../../sim/scenario/scenario-design.ts';
import type { Scenario, ScenarioFault } from '../../sim/scenario/scenario.ts';
import { statusChangeOf, type DesignEvent, type StatusChange } from '../designs/status-change.ts';
import { FalseAlarms } from './false-alarms.ts';
import { HealingTime } from './healing-time.ts';
import type { ListErrors } from './list-errors.ts';
import { Separation } from './separation.ts';
import type { SpreadTracker } from './spread-tracker.ts';
import { StoppedNodes } from './stopped-nodes.ts';

/** Subscribes to the run. Call the returned function at the end to get the results. */
export function followMembers(
  run: ObservedRun,
  scenario: Scenario,
  spread: SpreadTracker,
  errors: ListErrors | undefined,
): () => Readonly<Record<string, number | null>> {
  const { hosts } = run;
  const nodes = new Map(hosts.map(({ name, index }) => [name, index]));
  const changes: ((viewer: number, change: StatusChange) => void)[] = [];
  const unsound = new Set<string>();
  run.on(({ index }, event) => {
    const { type, member } = event as DesignEvent;
    if (type === 'member-unsound') unsound.add(member!.name);
    const change = statusChangeOf(event as DesignEvent);
    if (change === undefined || !nodes.has(change.name)) return;
    for (const listener of changes) listener(index, change);
  });
  const nodeOf = (name: string): number => nodes.get(name)!;
  const watch = (listener: (typeof changes)[0]): void => void changes.push(listener);
  const alarms = new FalseAlarms({ size: hosts.length, nodeOf, watch }, faultCheck(run, scenario));
  const resurrections = new Resurrections();
  const pausedDeaths = new PausedDeaths(run, scenario);
  watch((viewer, change) => {
    const host = hosts[nodeOf(change.name)]!;
    spread.handleStatus(viewer, change, host.index);
    pausedDeaths.handleStatus(change);
    resurrections.handleStatus(viewer, change, host.isUp && host.self === change.peer);
  });
  const healing = new HealingTime(run, scenario);
  const separation = new Separation(run, scenario);
  const stopped = new StoppedNodes(run, scenario);
  const queue = new LongestQueue(run);
  return () => {
    const { longestMs } = healing;
    return {
      ...(longestMs !== undefined && { healedMs: longestMs }),
      ...errors?.measures,
      ...separation.measures,
      stoppedNodes: stopped.count,
      ...alarms.counts,
      ...(pausedDeaths.count !== undefined && { pausedDeaths: pausedDeaths.count }),
      unsoundMembers: unsound.size,
      resurrections: resurrections.count,
      ...(queue.length !== undefined && { updatesQueuedMax: queue.length }),
    };
  };
}

/** A node whose messages flow for less than this between two overloads is still faulty. */
const RECOVERY_MS = 1000;

/** Returns a check for whether a node is unhealthy, or `instance` is not its running instance. */
function faultCheck(
  run: ObservedRun,
  { faults }: Scenario,
): (node: number, instance?: Peer) => boolean {
  const ends = faults.flatMap((fault) =>
    fault.type === 'feed' || (fault.type === 'throttle' && fault.quota === 1) ? fault : [],
  );
  const endsByNode = Map.groupBy(ends, ({ node }) => node);
  const isRecent = ({ atMs }: ScenarioFault): boolean =>
    atMs <= run.elapsedMs && run.elapsedMs < atMs + RECOVERY_MS;
  return (node, instance) => {
    const { isFaultFree, name, self } = run.hosts[node]!;
    return !isFaultFree || endsByNode.get(name)?.some(isRecent) || (instance ?? self) !== self;
  };
}

/** Shorter queues than those between two samples hardly matter. */
const SAMPLE_MS = 1000;

/** Samples the broadcast queues of all nodes: member updates that wait to be sent. */
class LongestQueue {
  readonly #run: ObservedRun;
  /** Undefined if the design reports no such queue. */
  length: number | undefined;

  constructor(run: ObservedRun) {
    this.#run = run;
    this.#sampleLater();
  }

  #sampleLater(): void {
    this.#run.at(this.#run.elapsedMs + SAMPLE_MS, () => {
      for (const host of this.#run.hosts) {
        if (host.isUp) this.#sample(host.protocol.holdings?.()); // It throws before the start.
      }
      this.#sampleLater();
    });
  }

  #sample(usage: Iterable<{ readonly what: string; readonly count: number }> = []): void {
    for (const { what, count } of usage) {
      if (what === 'queued updates') this.length = Math.max(this.length ?? 0, count);
    }
  }
}

/** Counts how often a paused node was declared dead. Such deaths are not false, but they end. */
class PausedDeaths {
  readonly #paused = new Set<string>();
  /** A death that several nodes report counts once. */
  readonly #deaths = new Set<string>();
  readonly #hasPause: boolean;

  constructor(run: ObservedRun, { faults }: Scenario) {
    const pauses = episodesOf(faults, 'pause');
    this.#hasPause = pauses.length > 0;
    for (const { fromMs, start, toMs } of pauses) {
      run.at(fromMs, () => this.#paused.add(start.node));
      if (toMs < Infinity) run.at(toMs, () => this.#paused.delete(start.node));
    }
  }

  /** Undefined if the scenario pauses no node. */
  get count(): number | undefined {
    return this.#hasPause ? this.#deaths.size : undefined;
  }

  handleStatus({ counter, name, start, verdict }: StatusChange): void {
    if (verdict === 'dead' && this.#paused.has(name))
      this.#deaths.add(`${name} ${start} ${counter}`);
  }
}

/** Counts ended instances that a node listed as alive again. */
export class Resurrections {
  /** For each instance, one bit for each node that has listed it as dead or left. */
  readonly #ended = new Map<Peer, number[]>();
  readonly #returned = new Set<Peer>();

  get count(): number {
    return this.#returned.size;
  }

  handleStatus(viewer: number, { peer, verdict }: StatusChange, isRunning: boolean): void {
    if (isRunning && verdict === 'alive') return; // The most frequent case.
    const [word, bit] = [viewer >> 4, 1 << (viewer & 15)];
    const viewers = this.#ended.get(peer) ?? [];
    if (verdict === 'alive' && (viewers[word] ?? 0) & bit) this.#returned.add(peer);
    if (verdict !== 'dead' && verdict !== 'left') return;
    while (viewers.length <= word) viewers.push(0);
    viewers[word]! |= bit;
    this.#ended.set(peer, viewers);
  }
}
