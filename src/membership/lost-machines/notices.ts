/**
 * The messages about a silent member. Each is an ack with a reserved sequence number that carries
 * the member's entry, so members without the option treat it as ordinary gossip.
 */
import type { MembershipEnv } from '../contract/env.ts';
import type { MembershipView } from '../swim/membership-view.ts';
import { MESSAGE_BYTES } from '../wire/codec.ts';
import { trimAccusers } from '../wire/member-codec.ts';
import type { Ack } from '../wire/messages.ts';

/** `seq` is `SILENCE_REPORT_SEQ`, `LOST_VOTE_SEQ` or `LOST_VERDICT_SEQ`. */
export function noticeAbout(
  view: MembershipView,
  now: number,
  slot: number,
  seq: number,
  update = view.updateFor(slot, now)!,
): Ack {
  const short = view.broadcasts.verdicts.shorten(now, slot, update);
  const bytesMax = view.config.packetBytesMax - MESSAGE_BYTES.ack;
  return { type: 'ack', seq, updates: [trimAccusers(short, bytesMax)] };
}

/** Sends to all observers except this node. */
export function sendToObservers(
  env: MembershipEnv,
  { roster, selfSlot }: MembershipView,
  observers: readonly number[],
  notice: Ack,
): void {
  for (const slot of observers) if (slot !== selfSlot) env.send(roster.info(slot)!.peer, notice);
}
