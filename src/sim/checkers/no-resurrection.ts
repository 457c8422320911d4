import { type MemberView, type Peer, isLive } from '../../core/index.ts';
import type { Checker, Observed, ObservedNode, Report } from './checker.ts';

/** An entry that was dead, left or evicted. */
interface EndedMember {
  readonly member: MemberView;
  /** True if the node has dropped the tombstone since. */
  forgotten: boolean;
  /** The instance that returned rightly, even if it has ended since. */
  returnedAs?: Peer;
}

interface ViewHistory {
  /** The instance that has this member list. */
  readonly self: Peer;
  forgettings: number;
  /** The last list, if the next check of the same list would report nothing new. */
  settledList?: readonly MemberView[] | undefined;
  readonly ended: Map<string, EndedMember>;
}

/**
 * No resurrection by stale gossip: a member that a node listed as dead, left or evicted returns
 * only with a newer generation or a higher incarnation. Once the node has dropped the tombstone,
 * the member may reappear if it's still running, or stopped too recently for others to have
 * noticed.
 */
export class NoResurrection implements Checker {
  readonly name = 'no-resurrection';
  readonly #histories = new Map<string, ViewHistory>();
  /** Time of the last check at which each instance ran. */
  readonly #lastUpMs = new Map<Peer, number>();
  #previousCheckMs = 0;

  observe(run: Observed, report: Report): void {
    const up = run.nodes.filter(({ isUp }) => isUp);
    for (const { self } of up) this.#lastUpMs.set(self, run.elapsedMs);
    for (const node of up) this.#checkView(node, report);
    this.#previousCheckMs = run.elapsedMs;
  }

  #checkView(node: ObservedNode, report: Report): void {
    let history = this.#histories.get(node.name);
    if (history?.self !== node.self) {
      history = { self: node.self, forgettings: node.forgettings, ended: new Map() };
      this.#histories.set(node.name, history);
    }
    const members = node.members();
    if (history.settledList === members && history.forgettings === node.forgettings) return;
    history.settledList = members;
    if (history.forgettings !== node.forgettings) {
      // Between two checks it may have dropped any tombstone.
      history.forgettings = node.forgettings;
      for (const ended of history.ended.values()) ended.forgotten = true;
    }
    const unseen = new Map(history.ended);
    for (const member of members) {
      unseen.delete(member.name);
      // An instance that ran only between two checks first shows in a member list.
      if (!this.#lastUpMs.has(member.peer)) this.#lastUpMs.set(member.peer, this.#previousCheckMs);
      if (!isLive(member.status)) {
        history.ended.set(member.name, { member, forgotten: false });
        continue;
      }
      const ended = history.ended.get(member.name);
      if (ended === undefined || isNewer(member, ended.member)) continue;
      history.settledList = undefined;
      const isAllowed = ended.forgotten || isSameGeneration(member, ended.member);
      const sinceMs = this.#previousCheckMs - (ended.forgotten ? DETECTION_MS : 0);
      const hasRun = (this.#lastUpMs.get(member.peer) ?? -Infinity) >= sinceMs;
      if (isAllowed && hasRun) ended.returnedAs = member.peer;
      if (ended.returnedAs === member.peer) continue;
      const version = `generation ${member.start}, incarnation ${member.counter}`;
      const before = ended.member.status;
      report(node.name, `${member.name} went from ${before} back to ${member.status} (${version})`);
    }
    for (const ended of unseen.values()) ended.forgotten = true;
  }
}

function isNewer(member: MemberView, ended: MemberView): boolean {
  if (member.start !== ended.start) return member.start > ended.start;
  return member.counter > ended.counter;
}

/** True for two instances of one generation: each was raised above the same earlier one. */
function isSameGeneration(member: MemberView, ended: MemberView): boolean {
  return member.start === ended.start && member.peer !== ended.peer;
}

/** Other nodes may list an ended instance as live for this long. */
const DETECTION_MS = 15_000;
