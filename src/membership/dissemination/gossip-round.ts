import type { Peer } from '../../core/index.ts';
import type { MembershipEnv } from '../contract/env.ts';
import type { MemberList } from '../list/member-list.ts';

/**
 * Sends queued updates to a few members. Returns false if there are none.
 *
 * @param extra further receivers of the first packet, which holds the most urgent updates
 */
export function sendGossip(env: MembershipEnv, list: MemberList, extra?: readonly Peer[]): boolean {
  const { roundsAtOnce } = list.broadcasts;
  if (!list.broadcasts.startRound(env, list.roster.live, list.self.currentUpdate.status === 'left'))
    return false;
  // After a mass failure, one packet in each round would need many seconds for all updates.
  let packets = Math.min(
    GOSSIP_PACKETS_MAX,
    Math.max(roundsAtOnce, list.broadcasts.packets / ROUNDS_PER_TURN),
  );
  sendPacket(env, list, extra);
  while (--packets >= 1 && list.broadcasts.size > 0) sendPacket(env, list);
  return true;
}

function sendPacket(env: MembershipEnv, list: MemberList, extra: readonly Peer[] = []): void {
  const slots = list.pickNear(list.config.gossipFanout, env.random);
  // If most members have crashed, random ones would rarely include another survivor.
  if (slots.every((slot) => list.roster.status(slot) === 'suspect')) {
    list.includeLastSender(slots);
  }
  const updates = list.takeBroadcasts('gossip', Math.max(1, slots.length));
  // Copies that a partition would drop still count, so this side doesn't get twice as many.
  const reachable = slots.filter((slot) => !list.suspicions.isPartitioned(slot));
  if (updates.length === 0) return;
  const message = { type: 'gossip', updates } as const;
  list.gossipTo(env, reachable, message);
  for (const peer of extra) env.send(peer, message);
}

/** Each update is sent in every second round. */
const ROUNDS_PER_TURN = 2;
/** With the preset `lan`, a node then sends 170 kB/s for some seconds. */
const GOSSIP_PACKETS_MAX = 8;
