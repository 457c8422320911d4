/** Applies the observers' verdict, and passes it on. */
import { coverageMark, type Peer } from '../../core/index.ts';
import { ln } from '../../core/logarithm.ts';
import type { MembershipEnv } from '../contract/env.ts';
import { changedUpdate, type MemberInfo } from '../members/member-info.ts';
import { isSameVersion } from '../members/merge-order.ts';
import type { MembershipView } from '../swim/membership-view.ts';
import { LOST_VERDICT_SEQ } from '../wire/sequence-numbers.ts';
import { noticeAbout } from './notices.ts';

/**
 * Accepts a verdict about a member that this node already suspects. Any other is left to count as
 * an ordinary report of a death, which SWIM verifies first.
 */
export function handleVerdict(
  env: MembershipEnv,
  view: MembershipView,
  from: Peer,
  info: MemberInfo,
): void {
  const slot = view.roster.slotOfPeer(info.peer);
  const suspect = view.suspicions.get(slot)?.update;
  if (suspect === undefined || suspect.accusers.length === 0) return;
  if (isSameVersion(suspect.info, info) && !view.isSuspected(from))
    declareLost(env, view, slot, from);
}

/**
 * Declares a suspect dead. Each node forwards the verdict once and never queues it, so it can't
 * outlive a partition.
 */
export function declareLost(
  env: MembershipEnv,
  view: MembershipView,
  slot: number,
  from: Peer,
): void {
  coverageMark('machine-lost');
  const suspect = view.suspicions.get(slot)!.update;
  view.declareDead(env, suspect, { from, broadcast: true, isLost: true });
  const receivers = view.pickNear(Math.ceil(ln(view.roster.live)) + SPARE_COPIES, env.random);
  const death = changedUpdate(suspect, { status: 'dead' });
  view.gossipTo(env, receivers, noticeAbout(view, env.now, slot, LOST_VERDICT_SEQ, death));
}

/** After ln N + c copies from each node, about one verdict in 200 misses someone (Kermarrec). */
const SPARE_COPIES = 5;
