/**
 * Sends pings and acks, by packet and by stream. If the receiver is suspect, dead or evicted, they
 * start with that update, so that the receiver can refute it at once (Lifeguard's buddy system).
 */
import type { MemberUpdate } from '../members/member-info.ts';
import { coverageMark, type Peer } from '../../core/index.ts';
import { trimAccusers } from '../wire/member-codec.ts';
import { MESSAGE_BYTES } from '../wire/codec.ts';
import type { MembershipEnv } from '../contract/env.ts';
import type { Ping, StreamPing } from '../wire/messages.ts';
import type { MembershipView } from './membership-view.ts';
import { PingDelays } from './ping-delays.ts';

export class PingSender {
  readonly delays: PingDelays;
  readonly #view: MembershipView;
  /** Time of the last stream to each member, oldest first. */
  readonly #recentDials = new Map<Peer, number>();

  constructor(view: MembershipView) {
    this.#view = view;
    this.delays = new PingDelays(view);
  }

  /** Number of streams that may still be open. */
  get recentDialCount(): number {
    return this.#recentDials.size;
  }

  sendPing(env: MembershipEnv, to: Peer, seq: number): void {
    const { massFailure, roster } = this.#view;
    // The pings of an outage would use up the copies of each broadcast.
    if (this.#view.mayBeSuspected(to) && massFailure.isOneOfMany(roster.slotOfPeer(to)))
      return this.repeatPing(env, to, seq);
    env.send(to, {
      type: 'ping',
      seq,
      updates: this.#view.takeBroadcasts('ping', 1, this.urgentUpdatesFor(env, to)),
    });
  }

  /** Like `sendPing`, and measures the round trip however long it takes. */
  sendTimedPing(env: MembershipEnv, to: Peer, seq: number): void {
    this.delays.add(seq, to, env.now);
    this.sendPing(env, to, seq);
  }

  /** True if the member's last ack was late, so that further pings would only add to its load. */
  isSlow(now: number, peer: Peer): boolean {
    return this.delays.slowMs(now, peer) > 0;
  }

  /** Sends a ping without broadcasts, because the receiver is probably dead. */
  repeatPing(env: MembershipEnv, to: Peer, seq: number): void {
    env.send(to, { type: 'ping', seq, updates: this.urgentUpdatesFor(env, to) });
  }

  sendStreamPing(env: MembershipEnv, to: Peer, seq: number): void {
    this.#expireDials(env.now);
    this.#recentDials.delete(to);
    this.#recentDials.set(to, env.now);
    env.sendReliably(to, { type: 'probe', seq, updates: this.urgentUpdatesFor(env, to) }, seq);
  }

  /** Replies the way the ping came. `needsRefutation`: the sender suspects this node. */
  sendAck(
    env: MembershipEnv,
    to: Peer,
    { type, seq }: Ping | StreamPing,
    needsRefutation: boolean,
  ): void {
    if (type === 'probe') this.noteInboundStream(env, to);
    let urgent = this.urgentUpdatesFor(env, to);
    if (needsRefutation) urgent = [this.#view.self.currentUpdate, ...urgent];
    if (type === 'probe') {
      env.sendReliably(to, { type: 'ack', seq, updates: urgent }, this.#view.nextSeq());
      return;
    }
    if (urgent.length > 1 && !this.#view.fitsPacket('ack', urgent)) {
      // Two large updates need two packets.
      env.send(to, { type: 'gossip', updates: urgent.slice(1) });
      urgent = urgent.slice(0, 1);
    }
    env.send(to, { type: 'ack', seq, updates: this.#view.takeBroadcasts('ack', 1, urgent) });
  }

  sendBareAck(env: MembershipEnv, to: Peer, { seq }: Ping | StreamPing): void {
    env.send(to, { type: 'ack', seq, updates: NO_UPDATES });
  }

  sendRefutation(env: MembershipEnv, to: Peer): void {
    env.send(to, { type: 'gossip', updates: [this.#view.self.currentUpdate] });
  }

  /** The update about the receiver itself, or about the instance that replaced it. */
  urgentUpdatesFor(env: MembershipEnv, to: Peer): readonly MemberUpdate[] {
    if (!this.#view.mayBeSuspected(to)) return NO_UPDATES;
    const { broadcasts, config, roster, suspicions } = this.#view;
    const slot = this.#view.slotAtRoute(to);
    if (slot < 0) return NO_UPDATES;
    const status = roster.status(slot);
    const isUrgent =
      this.#view.isReplaced(slot, to) ||
      status === 'evicted' ||
      // An ack does not end a suspicion, so a final probe without it would be in vain.
      suspicions.get(slot)?.state === 'probed' ||
      (config.tellSuspect && (status === 'suspect' || status === 'dead'));
    const update = isUrgent ? this.#view.updateToSend(slot, env.now) : undefined;
    if (update === undefined) return NO_UPDATES;
    const short = broadcasts.verdicts.shorten(env.now, slot, update);
    return [trimAccusers(short, config.packetBytesMax - MESSAGE_BYTES.ping)];
  }

  /**
   * Notes that a stream message arrived. If it did not come on a connection that this node had
   * opened, others can open connections to this node.
   */
  noteInboundStream(env: MembershipEnv, from: Peer): void {
    this.#expireDials(env.now);
    if (this.#recentDials.delete(from)) {
      this.#recentDials.set(from, env.now); // The connection stays open.
      return;
    }
    const { self, selfSlot } = this.#view;
    if (self.info.streams === 'yes' || selfSlot < 0 || self.currentUpdate.status === 'left') return;
    coverageMark('streams-yes');
    self.changeInfo({ streams: 'yes' });
    this.#view.announceChange(env);
  }

  #expireDials(now: number): void {
    for (const [peer, atMs] of this.#recentDials) {
      if (now - atMs <= STREAM_IDLE_MS && this.#recentDials.size < RECENT_DIALS_MAX) break;
      this.#recentDials.delete(peer);
    }
  }
}

const NO_UPDATES: readonly MemberUpdate[] = [];
/** Hosts close idle streams after this time. */
const STREAM_IDLE_MS = 60_000;
/** Eight times the connection limit of a live host. */
export const RECENT_DIALS_MAX = 4096;
