/** Decides how a change of another member spreads. */
import type { Status } from '../../core/index.ts';
import type { Bursts, MembershipEnv } from '../contract/env.ts';
import type { MemberUpdate } from '../members/member-info.ts';
import type { MemberTable } from '../members/member-table.ts';
import type { BroadcastQueue } from './broadcast-queue.ts';

interface GossipingList {
  readonly roster: MemberTable;
  readonly broadcasts: BroadcastQueue;
  readonly bursts: Bursts | undefined;
  updateFor(slot: number, now: number): MemberUpdate | undefined;
}

/**
 * Passes a change on: by gossip if it's urgent or there is room, otherwise by push-pull.
 *
 * @param before the member's status so far; undefined for a new name
 */
export function spread(
  env: MembershipEnv,
  list: GossipingList,
  slot: number,
  update: MemberUpdate,
  before: Status | undefined,
): void {
  if (isUrgent(before, update)) list.broadcasts.push(env, slot, update);
  else if (!list.broadcasts.offer(env, slot, update, list.roster.live)) list.bursts?.noteBurst(env);
}

/**
 * Corrects a node that accuses a departed member. Push-pull wouldn't notice a wrong death, and in a
 * burst it might not end a suspicion in time.
 */
export function repeatDeparture(
  env: MembershipEnv,
  list: GossipingList,
  slot: number,
  reported: Status,
): void {
  if (reported !== 'dead' && !(reported === 'suspect' && list.bursts?.isInBurst === true)) return;
  const update = list.updateFor(slot, env.now);
  if (update?.status === 'left' || update?.status === 'evicted')
    list.broadcasts.push(env, slot, update);
}

/**
 * True if a timer is running out somewhere, or if push-pull wouldn't notice the change because
 * checksums only cover live members.
 */
function isUrgent(before: Status | undefined, { accusers, status }: MemberUpdate): boolean {
  switch (status) {
    case 'alive':
      return before === 'suspect';
    case 'suspect':
      return accusers.length > 0; // Without any, it only stands for a death in someone's list.
    case 'dead':
      return accusers.length > 0 || before === 'alive' || before === 'suspect';
    case 'left':
      return before === 'suspect' || before === 'dead';
    case 'evicted':
      return true;
  }
}
