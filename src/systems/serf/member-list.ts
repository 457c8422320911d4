/** The member list of memberlist and Serf, and its rules for updates. */
import type { MemberView, Peer } from '../../core/index.ts';
import { ln, log10 } from '../../core/logarithm.ts';
import type { SerfConfig } from './config.ts';
import type { MemberRecord, PushedMember, SerfState } from './messages.ts';

export interface SerfMember extends MemberRecord {
  peer: Peer;
  start: number;
  incarnation: number;
  meta: Uint8Array;
  state: SerfState;
  /** Time of the last change of the state. */
  changedMs: number;
  /** Members that suspect it. */
  accusers: ReadonlySet<string>;
  /** memberlist has removed it, and Serf only lists it. It can return with any incarnation. */
  isErased: boolean;
  /** Lamport time of its last intent. */
  statusTime: number;
  isLeaving: boolean;
}

export const NO_ACCUSERS: ReadonlySet<string> = new Set();

export function newMember(record: MemberRecord, now: number): SerfMember {
  // Not with a spread: reading the fields of such an object is more than ten times slower.
  const { name, peer, start, incarnation, meta } = record;
  return {
    name,
    peer,
    start,
    incarnation,
    meta,
    state: 'alive',
    changedMs: now,
    accusers: NO_ACCUSERS,
    isErased: false,
    statusTime: 0,
    isLeaving: false,
  };
}

export function isLive({ state }: Pick<SerfMember, 'state'>): boolean {
  return state === 'alive' || state === 'suspect';
}

export function recordOf(member: MemberRecord): MemberRecord {
  const { name, peer, start, incarnation, meta } = member;
  return { name, peer, start, incarnation, meta };
}

export function pushedMember(member: SerfMember): PushedMember {
  return { ...recordOf(member), state: member.state };
}

export function viewOf({ name, peer, start, incarnation, state }: SerfMember): MemberView {
  return { name, peer, start, counter: incarnation, status: state };
}

/** Number of confirmations that shorten a suspicion. A small cluster needs none. */
export function confirmationsNeeded({ suspicionMult }: SerfConfig, size: number): number {
  const wanted = suspicionMult - 2;
  return size - 2 < wanted ? 0 : Math.max(0, wanted);
}

/** Lifeguard's suspicion timeout, with the base and the logarithms of memberlist. */
export function suspicionMs(config: SerfConfig, size: number, accusers: number): number {
  const { suspicionMult, suspicionMaxTimeoutMult, probeIntervalMs } = config;
  const minMs = suspicionMult * Math.max(1, log10(Math.max(1, size))) * probeIntervalMs;
  const needed = confirmationsNeeded(config, size);
  if (needed === 0) return minMs;
  const maxMs = minMs * suspicionMaxTimeoutMult;
  return Math.max(minMs, maxMs - ((maxMs - minMs) * ln(accusers)) / ln(needed + 1));
}

/** Push-pulls are rarer in large clusters, because each transfers the whole list. */
export function pushPullMs(
  { pushPullIntervalMs }: Pick<SerfConfig, 'pushPullIntervalMs'>,
  size: number,
): number {
  let doublings = 0;
  for (let nodes = 32; nodes < size; nodes *= 2) doublings++;
  return pushPullIntervalMs * (1 + doublings);
}
