/**
 * Gives up on all members once nothing has arrived for the maximum suspicion timeout.
 *
 * Without helpers, only the regular probes can fail, and the local health score slows those to one
 * in nine periods. The last of 100 members would need 15 minutes to find the others dead.
 *
 * More likely, this node is the one that is cut off. So these deaths are only presumed: it tells
 * nobody, and drops them when a push-pull lists the same version as alive. Otherwise its return
 * would make the whole cluster refute.
 */
import { coverageMark, type Peer } from '../../core/index.ts';
import type { MembershipEnv } from '../contract/env.ts';
import type { MembershipView } from '../swim/membership-view.ts';

export class LastSurvivor {
  readonly #view: MembershipView;
  #messagesSeen = 0;
  /** Planned length of the probe periods since the last message, so a pause adds nothing. */
  #silentMs = 0;

  constructor(view: MembershipView) {
    this.#view = view;
  }

  /** A member's machine has answered, so this node isn't alone. */
  handleRefusal(peer: Peer): void {
    if (this.#view.isOtherMember(peer)) this.#silentMs = 0;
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

  get #isDue(): boolean {
    const { config, suspicions } = this.#view;
    const maxMs = config.suspicionBeta * suspicions.minMs;
    // With such short-lived tombstones, the absence detector is about to clear the list anyway.
    return config.doubt && this.#silentMs >= maxMs && config.tombstoneMs > 2 * maxMs;
  }

  #giveUp(env: MembershipEnv): void {
    coverageMark('last-survivor');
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
