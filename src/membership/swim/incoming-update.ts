/** Checks of an update from another node against the member list, before it is applied. */
import {
  changedUpdate,
  equalMemberInfo,
  NO_ACCUSERS,
  type MemberInfo,
  type MemberUpdate,
} from '../members/member-info.ts';
import { hasOnlyTimeouts } from '../members/accusation.ts';
import { compareUpdates, isSameVersion } from '../members/merge-order.ts';
import { isShortVerdict } from '../broadcasts/short-verdicts.ts';
import { coverageMark, type Peer, type Status } from '../../core/index.ts';
import type { MembershipEnv } from '../contract/env.ts';
import type { ProbePath } from '../contract/events.ts';
import type { MemberList } from '../list/member-list.ts';
import type { Advisers } from './advisers.ts';
import type { RecentRefutations } from './recent-refutations.ts';
import type { Suspicions } from './suspicions.ts';

type View = {
  readonly suspicions: Suspicions;
  readonly refutations: RecentRefutations;
} & Advisers &
  MemberList;

/** Where an update comes from, and if it is broadcast. */
export interface UpdateSource {
  /** The sender; the local node for its own probes and timers. */
  readonly from: Peer;
  /** False for the first push-pull of a joining node, because all others know these updates. */
  readonly broadcast: boolean;
  /** The failed probe, if that is the cause. */
  readonly path?: ProbePath;
  /**
   * Turns reported deaths into suspicions. After a partition each half reports the other half as
   * dead; without this check, members would accept that for their own neighbours.
   */
  readonly verifyDeaths?: boolean;
  /** True for a death that needs no verification, because its machine is known to be lost. */
  readonly isLost?: boolean;
  /** For the findings of a census: the number of members that it hasn't found. */
  readonly outage?: number;
}

/** True for a short verdict about a newer version than the known one, whose tags may differ. */
export function lacksTagsFor(
  update: MemberUpdate,
  known: MemberInfo | undefined,
  knownStatus: Status,
): boolean {
  const { info, status } = update;
  if (isSameVersion(known, info) || !isShortVerdict(update)) return false;
  return known === undefined || compareUpdates(info, status, known, knownStatus) > 0;
}

/**
 * Returns a reported death, or a suspicion instead of it. A live member becomes suspect instead of
 * dead if
 *
 * - the reporter is itself suspect or dead, or has just refuted, because it was probably cut off or
 *   out of CPU;
 * - all accusers had timeouts and no suspicion came before, because suspicions last for seconds and
 *   are broadcast to all members;
 * - all accusers had timeouts and the reporter is unsound, because it may have missed a refutation;
 * - all accusers had timeouts and other suspicions have lately proved false, because this node may
 *   have missed a refutation, too.
 */
export function verifyDeath(
  env: MembershipEnv,
  slot: number,
  update: MemberUpdate,
  source: UpdateSource,
  list: View,
): MemberUpdate {
  const { refutations, roster, suspicions } = list;
  const { from, verifyDeaths = false } = source;
  if (!roster.isLive(slot)) return update;
  const isReporterSuspected = list.isSuspected(from);
  // Members that declared it dead send no more accusations, so the missing accusers never come.
  if (suspicions.get(slot)?.awaitsAccusers === true && !isReporterSuspected) return update;
  const reporterSlot = roster.slotOfPeer(from);
  const isPremature = env.now - (suspicions.get(slot)?.sinceMs ?? env.now) < suspicions.minMs / 2;
  const isUnreliable =
    isReporterSuspected ||
    refutations.includes(reporterSlot, env.now) ||
    (hasOnlyTimeouts(update.accusers) &&
      (isPremature || roster.isUnsound(reporterSlot) || refutations.castDoubt(env.now)));
  if (!verifyDeaths && !(list.config.doubt && isUnreliable)) return update;
  // A suspicion would bring back another instance of this name, in conflict with the live one.
  if (roster.info(slot)?.nodeId !== update.info.nodeId) return update;
  coverageMark('doubted-death');
  // The doubted accusers must not shorten the suspicion, and the reporter may never have probed.
  const { info } = update;
  return list.interner.internUpdate({ info, status: 'suspect', accusers: NO_ACCUSERS, ageMs: 0 });
}

/**
 * Corrects an update by the known entry of the same instance:
 *
 * - An evicted instance stays evicted, also with a higher generation. Only a new nodeId returns.
 * - The known info wins if generation and incarnation are equal. That restores the tags of a short
 *   verdict, and keeps a forged suspicion from changing the member's address.
 *
 * A signed update cannot be corrected. The result is undefined if it must be ignored.
 */
export function reconcileWithKnown(
  known: MemberInfo,
  knownStatus: Status,
  update: MemberUpdate,
): MemberUpdate | undefined {
  const { info, status } = update;
  if (known === info || known.nodeId !== info.nodeId) return update;
  const staysEvicted = knownStatus === 'evicted' && status !== 'evicted';
  if (info.proof !== undefined) return staysEvicted ? undefined : update;
  if (staysEvicted) {
    return { info, status: 'evicted', accusers: NO_ACCUSERS, ageMs: 0 };
  }
  const differs = isSameVersion(known, info) && !equalMemberInfo(known, info);
  return differs ? changedUpdate(update, { info: known }) : update;
}
