import { isLive, type Peer, type Status } from '../../core/index.ts';
import type { ObservedHost, ObservedRun } from '../../sim/scenario/scenario-design.ts';
import { nodesOf } from '../../sim/scenario/scenario-nodes.ts';
import type { Scenario, ScenarioFault } from '../../sim/scenario/scenario.ts';
import type { StatusChange } from '../designs/status-change.ts';
import { ChangeSpread, SPREAD_PERCENTS, spreadTimes, type SpreadTimes } from './change-spread.ts';
import { mean } from '../basics/statistics.ts';
import { changeCounts } from './change-counts.ts';
import { slowestWait } from './waits.ts';

/** `start`: nodes at the start of the run. `join`: later ones, and restarts. */
export const CHANGE_KINDS = [
  'start',
  'join',
  'crash',
  'leave',
  'event',
  'state',
  'map',
  'tags',
  'evict',
  'query',
  'slots',
  'failover',
  'value',
] as const;
export type ChangeKind = (typeof CHANGE_KINDS)[number];
export type ChangeTimes = Readonly<Partial<Record<ChangeKind, SpreadTimes>>>;

/** The latest start or end of a node. */
interface MemberSpread {
  readonly spread: ChangeSpread;
  /** For a crash in a design that stops using a member as soon as it is suspect. */
  readonly unreachable: ChangeSpread | undefined;
  readonly instance: Peer;
  readonly isEnd: boolean;
  readonly atMs: number;
}

/** Following a change takes time and memory for each node, and churn can make thousands. */
export const REPLACEMENTS_FOLLOWED_MAX = 50;

/** Follows every start, end and event of a scenario until all live nodes know of it. */
export class SpreadTracker {
  readonly #run: ObservedRun;
  readonly #spreads = new Map<ChangeKind | 'unreachable', ChangeSpread[]>();
  readonly #members = new Map<number, MemberSpread>();
  readonly #news = new Map<string, ChangeSpread>();
  readonly #hasMembers: boolean;
  readonly #avoidsSuspects: boolean;
  /** Nodes that run and do not leave, with the times at which they started. */
  readonly #live = new Map<number, number>();
  readonly #skipped: ReadonlySet<string>;

  constructor(
    run: ObservedRun,
    scenario: Scenario,
    hasMembers = hasMemberLists(scenario),
    avoidsSuspects = false,
  ) {
    const { nodes, faults, start } = scenario;
    this.#run = run;
    this.#hasMembers = hasMembers;
    this.#avoidsSuspects = avoidsSuspects;
    this.#skipped = skippedReplacements(scenario);
    const startsMs = typeof nodes === 'number' ? [] : nodes.map(({ atMs = 0 }) => atMs);
    const initial = run.hosts.filter(({ index }) => (startsMs[index] ?? 0) === 0);
    for (const { index } of initial) this.#live.set(index, 0);
    run.at(0, () => {
      if (start !== 'converged') for (const host of initial) this.#followMember('start', host);
    });
    for (const host of run.hosts) {
      const atMs = startsMs[host.index] ?? 0;
      if (atMs > 0) run.at(atMs, () => this.#handleStart(host));
    }
    const hosts = new Map(run.hosts.map((host) => [host.name, host]));
    for (const fault of faults) {
      const host = 'node' in fault ? hosts.get(fault.node ?? '') : undefined;
      if (host !== undefined) run.at(fault.atMs, () => this.#handleFault(fault, host));
    }
  }

  /** Handles a new status of `node` in the list of `viewer`. */
  handleStatus(viewer: number, { peer, verdict }: StatusChange, node: number): void {
    const member = this.#members.get(node);
    if (member?.instance !== peer) return;
    // A revival reopens an end, but a later false alarm doesn't reopen a start.
    const canReopen = member.isEnd && (this.#live.get(viewer) ?? Infinity) <= member.atMs;
    if (member.spread.isComplete && !canReopen) return;
    const isEnded = verdict === 'dead' || verdict === 'left';
    if (member.isEnd && verdict !== 'alive') member.spread.setDetected(this.#run.elapsedMs);
    member.unreachable?.setInformed(viewer, verdict !== 'alive', this.#run.elapsedMs);
    member.spread.setInformed(viewer, isEnded === member.isEnd, this.#run.elapsedMs);
  }

  /** Handles an event, a query or an eviction. The first node that emits it is its author. */
  handleNews(kind: ChangeKind, viewer: number, id: string | number): void {
    const key = `${kind} ${id}`;
    const known = this.#news.get(key);
    if (known === undefined) this.#news.set(key, this.follow(kind, viewer));
    else known.setInformed(viewer, true, this.#run.elapsedMs);
  }

  /** An evicted node stops, so it need not learn of anything. */
  handleEviction(viewer: number, instance: Peer): void {
    const evicted = this.#run.hosts.find(({ self }) => self === instance);
    if (evicted !== undefined) this.#removeViewer(evicted.index);
    this.handleNews('evict', viewer, instance);
  }

  /** Leaves changes of these kinds out of the results. */
  discard(...kinds: readonly ChangeKind[]): void {
    for (const kind of kinds) this.#spreads.delete(kind);
  }

  /** How the changes of each kind spread. A kind is missing if no node could know of one. */
  get times(): ChangeTimes {
    const entries = CHANGE_KINDS.flatMap((kind) => {
      const times = spreadTimes(this.#spreads.get(kind) ?? [], this.#run.elapsedMs);
      return times === undefined ? [] : [[kind, times] as const];
    });
    return Object.fromEntries(entries);
  }

  /** How many changes of each kind finished, and their typical time. */
  get counts(): Readonly<Record<string, number | null>> {
    const all = CHANGE_KINDS.filter((kind) => this.#spreads.has(kind)).map((kind) =>
      changeCounts(kind, this.#spreads.get(kind)!, this.#run.elapsedMs),
    );
    return Object.fromEntries(all.flatMap((counts) => Object.entries(counts)));
  }

  /** Mean percentage of the nodes that a change never reached. Its author is one of the nodes. */
  missedPercent(kind: ChangeKind): number | undefined {
    const percents = this.#counted(kind).map(
      ({ nodeTimesMs: ms }) =>
        (100 * ms.filter((one) => one === Infinity).length) / (ms.length + 1),
    );
    return percents.length === 0 ? undefined : mean(percents);
  }

  /** Time until this percentage of the nodes knew of each change; infinite if they did not. */
  timesOf(kind: ChangeKind, percent: number): readonly number[] {
    const spreads = this.#spreads.get(kind) ?? [];
    return spreads.map(({ timesMs }) => timesMs[SPREAD_PERCENTS.indexOf(percent)] ?? Infinity);
  }

  /**
   * Time until the first node suspected or removed a crashed member, for the slowest such crash.
   * Null: not within the run. Undefined: no crash could be detected.
   */
  get detectedMs(): number | null | undefined {
    const { elapsedMs } = this.#run;
    const waits = this.#counted('crash').map((one) => one.waitFor(one.detectedMs, elapsedMs));
    return waits.length > 0 ? slowestWait(waits) : undefined;
  }

  /** Time until all nodes marked a crashed member as unreachable, for the slowest such crash. */
  get unreachableMs(): number | null | undefined {
    return spreadTimes(this.#counted('unreachable'), this.#run.elapsedMs)?.slowestMs.at(-1);
  }

  #counted(kind: ChangeKind | 'unreachable'): ChangeSpread[] {
    return (this.#spreads.get(kind) ?? []).filter(({ ending }) => ending !== 'removed');
  }

  #handleFault(fault: ScenarioFault, host: ObservedHost): void {
    const { type } = fault;
    if (type === 'restart') this.#handleStart(host);
    if (type === 'crash' || type === 'power-off') this.#handleEnd('crash', host);
    if (type === 'command' && fault.command === 'leave') this.#handleEnd('leave', host);
    if (type === 'command' && fault.command === 'join' && this.#live.has(host.index))
      this.#followMember('join', host);
  }

  #handleStart(host: ObservedHost): void {
    this.#removeViewer(host.index);
    this.#live.set(host.index, this.#run.elapsedMs);
    this.#followMember('join', host);
  }

  #handleEnd(kind: ChangeKind, host: ObservedHost): void {
    if (this.#removeViewer(host.index)) this.#followMember(kind, host);
  }

  /** Returns false if the node has ended before. */
  #removeViewer(node: number): boolean {
    if (!this.#live.delete(node)) return false;
    for (const spreads of this.#spreads.values()) {
      for (const spread of spreads) {
        if (!spread.isComplete) spread.removeViewer(node, this.#run.elapsedMs);
      }
    }
    return true;
  }

  #followMember(kind: ChangeKind, host: ObservedHost): void {
    if (!this.#hasMembers) return;
    const before = this.#members.get(host.index);
    before?.spread.cutShort(this.#run.elapsedMs);
    before?.unreachable?.cutShort(this.#run.elapsedMs);
    this.#members.delete(host.index);
    if (this.#skipped.has(changeKey(host.name, this.#run.elapsedMs))) return;
    const isEnd = kind === 'crash' || kind === 'leave';
    // Nobody can learn of the end of a node that nobody lists.
    if (isEnd && !this.#isKnown(host)) return this.#add(kind, new ChangeSpread(0, new Map()));
    const spread = this.follow(kind, host.index, (viewer) => isEnd !== isListed(viewer, host));
    const unreachable =
      kind === 'crash' && this.#avoidsSuspects
        ? this.follow('unreachable', host.index, (viewer) => statusIn(viewer, host) !== 'alive')
        : undefined;
    this.#members.set(host.index, {
      unreachable,
      spread,
      instance: host.self,
      isEnd,
      atMs: this.#run.elapsedMs,
    });
  }

  #isKnown(host: ObservedHost): boolean {
    const lists = (viewer: ObservedHost): boolean =>
      viewer !== host && viewer.isUp && isListed(viewer, host);
    return this.#run.hosts.some(lists);
  }

  /** Starts to measure a change at `node`, of which the other live nodes must learn. */
  follow(
    kind: ChangeKind | 'unreachable',
    node: number,
    isInformed: (viewer: ObservedHost) => boolean = () => false,
    atMs = this.#run.elapsedMs,
  ): ChangeSpread {
    const { hosts } = this.#run;
    // Some may have ended at the same time.
    const others = [...this.#live.keys()].filter(
      (viewer) => viewer !== node && hosts[viewer]!.isUp,
    );
    const viewers = others.map((viewer) => [viewer, isInformed(hosts[viewer]!)] as const);
    const spread = new ChangeSpread(atMs, new Map(viewers));
    this.#add(kind, spread);
    return spread;
  }

  #add(kind: ChangeKind | 'unreachable', spread: ChangeSpread): void {
    const spreads = this.#spreads.get(kind) ?? [];
    this.#spreads.set(kind, spreads);
    spreads.push(spread);
  }
}

/** Returns the starts and ends of all replacements except an evenly spaced sample. */
function skippedReplacements(scenario: Scenario): Set<string> {
  const newcomers = nodesOf(scenario).filter(({ replaces }) => replaces !== undefined);
  const step = Math.ceil(newcomers.length / REPLACEMENTS_FOLLOWED_MAX);
  return new Set(
    newcomers
      .filter((_, i) => i % step > 0)
      .flatMap(({ atMs = 0, name, replaces }) => [
        changeKey(name, atMs),
        changeKey(replaces!, atMs),
      ]),
  );
}

function changeKey(node: string, atMs: number): string {
  return `${node} ${Math.round(atMs)}`;
}

/** False for the `rumor` design, which only spreads a single update. */
export function hasMemberLists({ design }: Scenario): boolean {
  return design !== 'rumor';
}

/** True if a node lists the instance of another as alive or suspect. */
function isListed(viewer: ObservedHost, host: ObservedHost): boolean {
  return isLive(statusIn(viewer, host) ?? 'left');
}

/** How a node lists the current or last instance of another. */
export function statusIn({ protocol }: ObservedHost, { self }: ObservedHost): Status | undefined {
  if (protocol.statusOfPeer) return protocol.statusOfPeer(self);
  for (const { peer, status } of protocol.members()) if (peer === self) return status;
  return undefined;
}
