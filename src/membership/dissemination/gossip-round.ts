import type { MembershipEnv } from '../env.ts';
import type { MemberList } from '../members/member-list.ts';

/** Sends queued updates to a few members. Returns false if there are none. */
export function sendGossip(env: MembershipEnv, list: MemberList): boolean {
  const { roundsAtOnce } = list.broadcasts;
  if (!list.broadcasts.startRound(env, list.roster.live, list.self.currentUpdate.status === 'left'))
    return false;
  // After a mass failure, one packet in each round would need many seconds for all updates.
  const failures = Math.min(list.broadcasts.size, list.suspicions.size + list.tombstones.size);
  let packets = Math.min(
    GOSSIP_PACKETS_MAX,
    Math.max(roundsAtOnce, failures / FAILURES_PER_PACKET),
  );
  do sendPacket(env, list);
  while (--packets >= 1 && list.broadcasts.size > 0);
  return true;
}

function sendPacket(env: MembershipEnv, list: MemberList): void {
  const slots = list.pickNear(list.config.gossipFanout, env.random);
  // If most members have crashed, random ones would rarely include another survivor.
  if (slots.every((slot) => list.roster.status(slot) === 'suspect')) {
    list.includeLastSender(slots);
  }
  const updates = list.takeBroadcasts('gossip', Math.max(1, slots.length));
  // Copies that a partition would drop still count, so this side doesn't get twice as many.
  const reachable = slots.filter((slot) => !list.suspicions.isPartitioned(slot));
  if (updates.length > 0) list.gossipTo(env, reachable, { type: 'gossip', updates });
}

/** A packet holds about 16, so each update is sent in every second round. */
const FAILURES_PER_PACKET = 32;
/** With the preset `lan`, a node then sends 170 kB/s for some seconds. */
const GOSSIP_PACKETS_MAX = 8;
