/**
 * Upper bounds for the time that each node was offline. A period lasts from the last time at which
 * the node had been without faults for a while until the next such time. A fault need not have cut
 * the node off, so the real period may be shorter.
 *
 * After a long period, the node needs a complete replica: another node that was never offline for
 * long, and has had data for longer than tombstones are kept. Only such a node knows all deletions.
 * A node that ran alone does not ask one, because it cannot know that the others went on.
 */
import { type Peer, isLive } from '../../core/index.ts';
import { isMember, type Observed, type ObservedNode } from './checker.ts';

export interface OfflinePeriodsOptions {
  /** How long nodes keep tombstones. */
  readonly rememberedMs: number;
  /** How far off a node's estimate of its own downtime may be. Default: 0. */
  readonly errorMs?: number;
}

type OfflinePeriod = readonly [fromMs: number, untilMs: number];

interface NodePresence {
  /** Last time at which the node was in contact with others. */
  inTouchMs: number;
  longestMs: number;
  /** True if it was the only live member of its list at some time since then. */
  hasRunAlone?: boolean;
  self: Peer;
  /** Time since which the current instance has data. */
  dataSinceMs: number | undefined;
}

export class OfflinePeriods {
  readonly #retentionMinMs: number;
  readonly #completeAfterMs: number;
  readonly #presences = new Map<string, NodePresence>();
  /** Periods of nodes that are back, and of nodes that run but are not in contact yet. */
  readonly #periods: OfflinePeriod[] = [];
  #openPeriods: readonly OfflinePeriod[] = [];
  #foundCompleteReplica = true;

  constructor({ errorMs = 0, rememberedMs }: OfflinePeriodsOptions) {
    this.#retentionMinMs = rememberedMs - errorMs;
    this.#completeAfterMs = rememberedMs + errorMs + SWEEP_MS_MAX;
  }

  /**
   * True if tombstones outlast every chain of offline periods. Chains count, because a deletion can
   * wait at one offline node until the next one has gone offline.
   */
  get isWithinRetention(): boolean {
    return this.longestChainMs < this.#retentionMinMs;
  }

  /** Longest time during which at least one node was offline. */
  get longestChainMs(): number {
    const absences = [...this.#periods, ...this.#openPeriods];
    let [fromMs, untilMs, chainMs] = [0, 0, 0];
    for (const [beginMs, endMs] of absences.sort((a, b) => a[0] - b[0])) {
      if (beginMs > untilMs) fromMs = beginMs;
      untilMs = Math.max(untilMs, endMs);
      chainMs = Math.max(chainMs, untilMs - fromMs);
    }
    return chainMs;
  }

  /**
   * True if a node may consider its map stale. Its measure of the offline time is good to a minute.
   */
  get mayBeStale(): boolean {
    return this.longestMs + STAMP_MS_MAX >= this.#retentionMinMs;
  }

  /** True if each node that was offline for long found a complete replica when it came back. */
  get foundCompleteReplica(): boolean {
    return this.#foundCompleteReplica;
  }

  get longestMs(): number {
    let longestMs = 0;
    for (const presence of this.#presences.values()) {
      longestMs = Math.max(longestMs, presence.longestMs);
    }
    return longestMs;
  }

  observe(run: Observed): void {
    const open: OfflinePeriod[] = [];
    for (const node of run.nodes) {
      const presence = this.#presenceOf(node, run.elapsedMs);
      if (!node.isUp) continue; // The node may never come back.
      const backMs = node.healthySinceMs ?? run.elapsedMs;
      const awayMs = Math.max(0, backMs - presence.inTouchMs);
      const isInTouch = run.elapsedMs - (node.healthySinceMs ?? Infinity) >= TOUCH_MS;
      presence.longestMs = Math.max(presence.longestMs, awayMs);
      if (awayMs > 0) (isInTouch ? this.#periods : open).push([presence.inTouchMs, backMs]);
      const hasRunAlone = presence.hasRunAlone === true;
      presence.hasRunAlone = !isInTouch && (hasRunAlone || isAlone(node));
      if (!isInTouch) continue;
      presence.inTouchMs = run.elapsedMs;
      if (awayMs < this.#retentionMinMs) continue;
      this.#foundCompleteReplica &&=
        !hasRunAlone &&
        run.nodes.some((other) => this.#isCompleteReplica(other, node, run.elapsedMs));
    }
    this.#openPeriods = open;
  }

  #presenceOf(node: ObservedNode, elapsedMs: number): NodePresence {
    const { name, self } = node;
    let presence = this.#presences.get(name);
    if (presence === undefined) {
      presence = { inTouchMs: elapsedMs, longestMs: 0, self, dataSinceMs: undefined };
      this.#presences.set(name, presence);
    }
    if (presence.self !== self || !node.isUp) presence.dataSinceMs = undefined;
    presence.self = self;
    if (node.isUp && presence.dataSinceMs === undefined) {
      for (const _ of node.heldData()) presence.dataSinceMs ??= elapsedMs;
    }
    return presence;
  }

  #isCompleteReplica(other: ObservedNode, absent: ObservedNode, elapsedMs: number): boolean {
    const presence = this.#presences.get(other.name);
    if (other === absent || other.cluster !== absent.cluster || presence === undefined)
      return false;
    const { dataSinceMs = Infinity, longestMs } = presence;
    return (
      other.isUp &&
      longestMs < this.#retentionMinMs &&
      elapsedMs - dataSinceMs >= this.#completeAfterMs
    );
  }
}

function isAlone(node: ObservedNode): boolean {
  return isMember(node) && node.members().filter(({ status }) => isLive(status)).length === 1;
}

/** Maximum age of the last time saved in a log, plus some seconds for a lost end of the log. */
const STAMP_MS_MAX = 65_000;
/** Long enough for one anti-entropy sync. */
const TOUCH_MS = 10_000;
/** Tombstones are deleted once a minute. Map completeness is checked then, too. */
const SWEEP_MS_MAX = 60_000;
