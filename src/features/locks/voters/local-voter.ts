/** What one node knows and has promised. Its roles as candidate, leader and caller share this. */
import { ANYONE, coverageMark, hashText, nodeId, type Peer } from '../../../core/index.ts';
import { lockCodec } from '../codec.ts';
import type { LockEnv, LockMembers } from '../env.ts';
import type { LockMessage } from '../messages.ts';
import type { ProcessList } from '../process-list.ts';
import { NO_RECORD, SILENCE_MS, type Route } from '../record.ts';

export class LocalVoter {
  readonly members: LockMembers;
  list = NO_LIST;
  term = 0;
  /** The node that has this node's vote in `term`. */
  votedFor = ANYONE;
  record = NO_RECORD;
  /** The last known leader. */
  leader: Route | undefined;
  /** Time of the last sign of a leader. */
  heardMs = -Infinity;
  seat = ANYONE;
  /** True while discovery covers this node, and its role allows every lock. */
  mayVote = false;
  /** Time at which this node may drop out of the lists of other processes. */
  listedUntilMs = -Infinity;
  /** Time at which this node got its seat. */
  seatedMs = Infinity;
  isLeaving = false;
  /** Messages to this node itself. It handles them at the end of the handler. */
  readonly inbox: LockMessage[] = [];

  constructor(members: LockMembers) {
    this.members = members;
  }

  hasLeader(now: number): boolean {
    return now - this.heardMs < SILENCE_MS;
  }

  /**
   * Reads the standing of this node in the list. Returns true if it has changed or was interrupted.
   * Others may have founded without this node meanwhile, so its seat must never count again.
   */
  checkStanding(env: LockEnv): boolean {
    const { list, members } = this;
    const listedForMs = list.listedForMs();
    const mayVote = list.mayVote && listedForMs > 0 && members.permits(env, env.self, '*');
    const hasChanged = mayVote !== this.mayVote || env.now >= this.listedUntilMs;
    this.mayVote = mayVote;
    this.listedUntilMs = env.now + listedForMs;
    if (!hasChanged) return false;
    if (this.seat !== ANYONE) coverageMark('lock-seat-lost');
    this.seat = nodeId(env.random.u32(), env.random.u32());
    this.seatedMs = env.now;
    return true;
  }

  /** Equal on nodes with the same fixed list. */
  get listHash(): number {
    return this.list.isFixed === true ? hashText([...this.list.addresses()].sort().join()) : 0;
  }

  routeOf(peer: Peer): Route {
    const { book } = this.members;
    return { nodeId: book.nodeIdOf(peer), address: book.addressOf(peer) };
  }

  peerOf(route: Route): Peer {
    return this.members.book.peer(route.address, route.nodeId);
  }

  send(env: LockEnv, to: Route, message: LockMessage): void {
    if (to.nodeId === this.members.book.nodeIdOf(env.self)) this.inbox.push(message);
    else if (lockCodec.sizeOf(message) <= PACKET_BYTES) env.send(this.peerOf(to), message);
    else env.sendReliably(this.peerOf(to), message, this.members.nextToken());
  }

  liveRoutes(): Route[] {
    return Array.from(this.members.live(), (peer) => this.routeOf(peer));
  }
}

/** Clocks and durations travel as whole milliseconds. */
export function wholeMs(ms: number): number {
  return Math.max(0, Math.floor(ms));
}

/** Leaves room for a signature. Longer messages, with many locks or jobs, take a stream. */
const PACKET_BYTES = 1024;
/** A node without a list only answers, so that it does not block a founding by silence. */
const NO_LIST: ProcessList = {
  settleMs: 0,
  mayVote: false,
  addresses: () => [],
  listedForMs: () => Infinity,
  problem: undefined,
};
