import type { Peer } from '../../core/index.ts';
import type { MembershipEnv } from '../contract/env.ts';
import type { MembershipView } from '../swim/membership-view.ts';

/**
 * Sends queued updates to a few members. Returns false if there are none.
 *
 * @param extra further receivers of the first packet, which holds the most urgent updates
 */
export function sendGossip(
  env: MembershipEnv,
  view: MembershipView,
  extra?: readonly Peer[],
): boolean {
  const { roundsAtOnce } = view.broadcasts;
  if (!view.broadcasts.startRound(env, view.roster.live, view.self.currentUpdate.status === 'left'))
    return false;
  // After a mass failure, one packet in each round would need many seconds for all updates.
  let packets = Math.min(
    GOSSIP_PACKETS_MAX,
    Math.max(roundsAtOnce, view.broadcasts.packets / ROUNDS_PER_TURN),
  );
  sendPacket(env, view, extra);
  while (--packets >= 1 && view.broadcasts.size > 0) sendPacket(env, view);
  return true;
}

function sendPacket(env: MembershipEnv, view: MembershipView, extra: readonly Peer[] = []): void {
  const slots = view
    .pickNear(view.config.gossipFanout, env.random)
    .map((slot) => view.massFailure.census.substitute(slot, env.random));
  // If most members have crashed, random ones would rarely include another survivor.
  if (slots.every((slot) => view.roster.status(slot) === 'suspect')) {
    view.includeLastSender(slots);
  }
  const updates = view.takeBroadcasts('gossip', Math.max(1, slots.length));
  if (updates.length === 0) return;
  const message = { type: 'gossip', updates } as const;
  view.gossipTo(env, slots, message);
  for (const peer of extra) env.send(peer, message);
}

/** Each update is sent in every second round. */
const ROUNDS_PER_TURN = 2;
/** With the preset `lan`, a node then sends 170 kB/s for some seconds. */
const GOSSIP_PACKETS_MAX = 8;
