/**
 * Gives up on all members once nothing has arrived for the maximum suspicion timeout.
 *
 * Without helpers, only the regular probes can fail, and the local health score slows those to one
 * in nine periods. The last of 100 members would need 15 minutes to find the others dead.
 *
 * More likely, this node is the one that is cut off. So these deaths are only presumed, and it
 * tells nobody. Otherwise its return would make the whole cluster refute. When it hears from anyone
 * again, it pings them all: those that answer are alive, and the others become ordinary deaths.
 */
import { coverageMark, type Peer } from '../../core/index.ts';
import type { MembershipEnv } from '../contract/env.ts';
import { Timer } from '../contract/timers.ts';
import type { MembershipView } from '../swim/membership-view.ts';
import type { PingSender } from '../swim/ping-sender.ts';
import type { BaseMessage } from '../wire/messages.ts';

/** The pings to the members that are presumed dead. */
interface Check {
  readonly seq: number;
  passes: number;
  /** Slots that this pass has yet to ping. */
  queue: number[];
  /** Messages received before this pass. */
  messagesSeen: number;
  byStream?: boolean;
}

export class LastSurvivor {
  readonly #view: MembershipView;
  readonly #pingSender: PingSender;
  #messagesSeen = 0;
  /** Planned length of the probe periods since the last message, so a pause adds nothing. */
  #silentMs = 0;
  #hasGivenUp = false;
  #check: Check | undefined;

  constructor(view: MembershipView, pingSender: PingSender) {
    this.#view = view;
    this.#pingSender = pingSender;
  }

  /** A member's machine has answered, so this node isn't alone. */
  handleRefusal(peer: Peer): void {
    if (this.#view.isOtherMember(peer)) this.#silentMs = 0;
  }

  handleMessage(env: MembershipEnv, from: Peer, message: BaseMessage): void {
    if (!this.#hasGivenUp) return;
    const { liveWithoutGuests, roster, tombstones } = this.#view;
    const slot = roster.slotOfPeer(from);
    const isPresumed = tombstones.isPresumed(slot);
    if (this.#check !== undefined) {
      // Any other message may have waited in a queue since before the member stopped.
      const isAnswer = message.type === 'ack' && message.seq === this.#check.seq;
      if (isPresumed && isAnswer) this.#view.dropPresumedDeath(env, slot);
    } else if (isPresumed || liveWithoutGuests > 1) {
      this.#check = { seq: this.#view.nextSeq(), passes: 0, queue: [], messagesSeen: 0 };
      this.handleTimer(env);
    }
  }

  handleTimer(env: MembershipEnv): void {
    const { config, messagesReceived, roster, tombstones } = this.#view;
    const check = this.#check!;
    if (check.queue.length === 0) {
      check.queue = tombstones.presumed;
      if (check.queue.length === 0 || check.passes++ === PASSES) return this.#endCheck(env, check);
      check.messagesSeen = messagesReceived;
      // Some member has reached this node, yet none answers a packet: UDP may be blocked.
      check.byStream = check.passes === PASSES && this.#view.liveWithoutGuests <= 1;
    }
    for (const slot of check.queue.splice(0, PINGS_MAX)) {
      if (!tombstones.isPresumed(slot)) continue;
      const { peer } = roster.info(slot)!;
      if (check.byStream) this.#pingSender.sendStreamPing(env, peer, check.seq);
      else this.#pingSender.repeatPing(env, peer, check.seq);
    }
    const isLast = check.queue.length === 0;
    env.after(isLast ? config.probeIntervalMs : config.gossipIntervalMs, Timer.PresumedDeaths);
  }

  /** @param periodMs planned length of the period that begins now */
  handlePeriod(env: MembershipEnv, periodMs: number): void {
    const { messagesReceived, roster } = this.#view;
    if (messagesReceived !== this.#messagesSeen || roster.live <= 1) {
      this.#messagesSeen = messagesReceived;
      this.#silentMs = 0;
    } else if (this.#isDue) this.#giveUp(env);
    this.#silentMs += periodMs;
  }

  #endCheck(env: MembershipEnv, { messagesSeen, queue }: Check): void {
    const { broadcasts, liveWithoutGuests, messagesReceived, tombstones } = this.#view;
    this.#check = undefined;
    // Silence proves nothing if this node is cut off again.
    if (queue.length > 0 && (liveWithoutGuests <= 1 || messagesReceived === messagesSeen)) return;
    this.#hasGivenUp = false;
    tombstones.confirmPresumed();
    for (const slot of queue) broadcasts.push(env, slot, this.#view.updateFor(slot, env.now)!);
  }

  get #isDue(): boolean {
    const { config, suspicions } = this.#view;
    const maxMs = config.suspicionBeta * suspicions.minMs;
    // With such short-lived tombstones, the absence detector is about to clear the list anyway.
    return config.doubt && this.#silentMs >= maxMs && config.tombstoneMs > 2 * maxMs;
  }

  #giveUp(env: MembershipEnv): void {
    coverageMark('last-survivor');
    this.#hasGivenUp = true;
    const { roster, self, selfSlot, suspicions, tombstones } = this.#view;
    const accusers = [{ by: self.name, met: 'silence' }] as const;
    const source = { from: env.self, broadcast: false };
    const slots = [...roster.liveSlots()].filter((slot) => slot !== selfSlot);
    // Applications expect a suspicion before each failure.
    for (const slot of slots) {
      const suspect = { info: roster.info(slot)!, status: 'suspect', accusers, ageMs: 0 } as const;
      if (!suspicions.has(slot)) this.#view.applyUpdate(env, suspect, source);
    }
    for (const slot of slots) {
      this.#view.declareDead(env, suspicions.get(slot)!.update, source);
      tombstones.markPresumed(slot);
    }
  }
}

/** With 5% loss, one live member in a thousand misses them all, and then has to refute. */
const PASSES = 3;
/** Per gossip interval. Their acks fit in a small receive buffer. */
const PINGS_MAX = 256;
