/** Measures how a cluster copes when many members change at once. Keeps nothing per pair. */
import type { HostEvent } from '../../../core/index.ts';
import { FalseAlarms } from '../../measures/false-alarms.ts';
import { nodesBetween } from '../../designs/list-agreement.ts';
import { milliseconds } from '../../basics/statistics.ts';
import { DesignCluster, type BurstCluster } from './burst-cluster.ts';
import { hearsayBursts, serfBursts } from './burst-designs.ts';
import { BURST_DEFAULTS, completeBurst } from './burst-setting.ts';
import type { BurstOptions, BurstSetting } from './burst-setting.ts';
import { planChange, type Change } from './changes.ts';
import { ObservedCrash } from './observed-crash.ts';

/** Null means that it didn't happen within the limit. */
interface BurstTimes {
  /** True if the lists agreed and the crash, if any, became known. */
  readonly finished: boolean;
  /** Time from the end of the change until all lists are right, ignoring the crashed member. */
  readonly agreedMs: number | null;
  /** Time from the crash until no member lists the crashed one as live any more. */
  readonly crashKnownMs: number | null;
  /** These three count from the start of the change. */
  readonly crashedAtMs: number | null;
  readonly changeMs: number;
  readonly observedMs: number;
}

/** Counts cover `observedMs`, and traffic is what members send. */
export interface BurstResult extends BurstSetting, BurstTimes {
  readonly seed: number;
  readonly bytesPerNode: number;
  readonly busiestBytes: number;
  /** Only with `cpu`. */
  readonly cpuMsPerNode?: number;
  /** Only with `cpu`: the members that would warn of a blocked event loop. */
  readonly starvedNodes?: number;
  /** TCP connections opened, without the idle ones that watch for crashes. */
  readonly connectionsPerNode: number;
  /** `member-failed` events about a member that was running or had left cleanly. */
  readonly falseFailures: number;
  readonly events: number;
  readonly traceHash: string;
  /** `bytesPerNode` and `falseFailures` as rates over `observedMs`. */
  readonly bytesPerNodePerSecond: number;
  readonly falseFailuresPerNodeHour: number;
}

/** Lets members open their watches. */
const WARM_UP_MS = 5000;
/** The resolution of `agreedMs`. */
const CHECK_INTERVAL_MS = 10;
/** A sudden change is in full swing by then. */
const CRASH_AFTER_MS = 1000;
/** Gossip goes on after the lists agree, and could still revive the crashed member. */
const AFTERMATH_MS = 4000;

/** @throws UsageError BAD_OPTION */
export function burst({ seed, tuning = {}, ...given }: BurstOptions): BurstResult {
  const setting = completeBurst({ ...BURST_DEFAULTS, ...given });
  const options = { ...setting, seed, tuning };
  const change = planChange(setting, seed);
  const cluster =
    setting.design === 'serf'
      ? new DesignCluster(serfBursts, options, change)
      : new DesignCluster(hearsayBursts, options, change);
  const { simulation, trial } = cluster;
  change.prepare?.(cluster);
  simulation.run(WARM_UP_MS);

  const before = { ...trial.counters, cpuMs: trial.cpuMs ?? 0 };
  const traffic = simulation.measureTraffic();
  const alarms = new FalseAlarms(trial, (_, peer) => peer !== undefined && cluster.hasFailed(peer));
  const starved = new Set<number>();
  simulation.on(({ index }, event) => {
    if ((event as HostEvent).type === 'loop-blocked') starved.add(index);
  });
  const times = observe(cluster, change, setting);
  const senders = setting.nodes - (setting.change === 'outage' ? setting.count : 0);
  const bytesPerNode = (trial.counters.bytes - before.bytes) / senders;
  const falseFailures = alarms.counts.falseDeathViews;
  const seconds = times.observedMs / 1000;
  return {
    ...setting,
    seed,
    ...times,
    bytesPerNode,
    busiestBytes: Math.max(...nodesBetween(0, trial.size).map((node) => traffic.bytesOf(node))),
    ...(trial.cpuMs !== undefined && {
      cpuMsPerNode: (trial.cpuMs - before.cpuMs) / senders,
      starvedNodes: starved.size,
    }),
    connectionsPerNode: (trial.counters.dials - before.dials) / senders,
    falseFailures,
    events: trial.counters.events,
    traceHash: trial.traceHash,
    bytesPerNodePerSecond: bytesPerNode / seconds,
    falseFailuresPerNodeHour: (3600 * falseFailures) / senders / seconds,
  };
}

function observe(cluster: BurstCluster, change: Change, setting: BurstSetting): BurstTimes {
  const { trial } = cluster;
  const startMs = trial.elapsedMs;
  const participants: number[] = [];
  // The latest participant is the hardest case, because its update is still spreading.
  const { steps, pickVictim = () => participants.findLast((node) => cluster.isWatched(node)) } =
    change;
  for (const { atMs, done, run } of steps) {
    trial.at(startMs + atMs, () => {
      run(cluster);
      participants.push(...done);
    });
  }
  const changeMs = Math.max(...steps.map(({ atMs }) => atMs));
  const { crashAfter = Math.max(CRASH_AFTER_MS, changeMs / 2) } = setting;
  const limitMs = Math.max(changeMs, setting.crash && crashAfter) + setting.limit;
  let crash: ObservedCrash | undefined;
  let agreedMs: number | null = null;
  let wereListsExact = false;
  let finishedMs: number | null = null;
  let ms = 0;
  while (ms < (finishedMs === null ? limitMs : finishedMs + AFTERMATH_MS)) {
    trial.runUntil(startMs + (ms += CHECK_INTERVAL_MS));
    if (agreedMs === null && ms > changeMs && cluster.agrees())
      agreedMs = milliseconds(ms - changeMs);
    wereListsExact ||= agreedMs !== null && crash?.knownSinceMs() !== null && cluster.agrees();
    if (setting.crash > 0 && crash === undefined && ms >= crashAfter) {
      const victim = pickVictim(cluster);
      if (victim !== undefined) crash = new ObservedCrash(cluster, victim);
    }
    const isKnown = setting.crash === 0 || (crash?.knownSinceMs() ?? null) !== null;
    finishedMs = wereListsExact && isKnown ? (finishedMs ?? ms) : null;
  }
  const knownMs = crash?.knownSinceMs() ?? null;
  return {
    finished: finishedMs !== null,
    agreedMs,
    crashKnownMs: knownMs === null ? null : milliseconds(knownMs - crash!.atMs),
    crashedAtMs: crash ? milliseconds(crash.atMs - startMs) : null,
    changeMs: milliseconds(changeMs),
    observedMs: ms,
  };
}
