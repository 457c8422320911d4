/** Checks of an update from another node against the member list, before it is applied. */
import {
  equalMemberInfo,
  NO_ACCUSERS,
  type MemberInfo,
  type MemberUpdate,
} from '../members/member-info.ts';
import { hasOnlyTimeouts } from '../members/accusation.ts';
import { coverageMark, type Peer, type Status } from '../../core/index.ts';
import type { MembershipEnv } from '../contract/env.ts';
import type { ProbePath } from '../contract/events.ts';
import type { MemberList } from '../list/member-list.ts';
import { PARTITION_MIN } from '../mass-failure/mass-failure-detector.ts';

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
 *   have missed a refutation, too. A partition is exempt, because it causes too many deaths.
 */
export function verifyDeath(
  env: MembershipEnv,
  slot: number,
  update: MemberUpdate,
  source: UpdateSource,
  list: MemberList,
): MemberUpdate {
  const { roster, suspicions } = list;
  const { from, verifyDeaths = false } = source;
  if (!roster.isLive(slot)) return update;
  const isReporterSuspected = isSuspected(from, list);
  // Members that declared it dead send no more accusations, so the missing accusers never come.
  if (suspicions.get(slot)?.awaitsAccusers === true && !isReporterSuspected) return update;
  const reporterSlot = roster.slotOfPeer(from);
  const isUnreliable =
    isReporterSuspected ||
    suspicions.hasJustRefuted(reporterSlot, env.now) ||
    (hasOnlyTimeouts(update.accusers) &&
      (suspicions.isRecent(slot, env.now) ||
        roster.isUnsound(reporterSlot) ||
        (suspicions.areDoubtful(env.now) && !suspicions.isPartitioned(slot))));
  if (!verifyDeaths && !(list.config.doubt && isUnreliable)) return update;
  // A suspicion would bring back another instance of this name, in conflict with the live one.
  if (roster.info(slot)?.nodeId !== update.info.nodeId) return update;
  coverageMark('doubted-death');
  // The doubted accusers must not shorten the suspicion, and the reporter may never have probed.
  const { info } = update;
  return list.interner.internUpdate({ info, status: 'suspect', accusers: NO_ACCUSERS, ageMs: 0 });
}

/**
 * True for one of the many deaths that the other side of a healed partition reports about ours.
 * These members are about to refute, so pinging all of them would only slow down the merge.
 */
export function isMergeReport(
  { now }: MembershipEnv,
  slot: number,
  { from }: UpdateSource,
  list: MemberList,
): boolean {
  const { config, roster, suspicions } = list;
  if (!config.adaptivePace || suspicions.size < PARTITION_MIN) return false;
  if (suspicions.get(slot)?.update.accusers.length !== 0) return false;
  return isSuspected(from, list) || suspicions.hasJustRefuted(roster.slotOfPeer(from), now);
}

function isSuspected(peer: Peer, list: MemberList): boolean {
  if (!list.mayBeSuspected(peer)) return false;
  const { roster } = list;
  const slot = roster.slotOfPeer(peer);
  return slot >= 0 && roster.status(slot) !== 'alive';
}

/**
 * Corrects an update by the known entry of the same instance:
 *
 * - An evicted instance stays evicted, also with a higher generation. Only a new nodeId returns.
 * - The known info wins if generation and incarnation are equal. Otherwise a forged suspicion could
 *   change the member's address.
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
  const isSame = known.generation === info.generation && known.incarnation === info.incarnation;
  return isSame && !equalMemberInfo(known, info) ? { ...update, info: known } : update;
}
