/**
 * Gives up on all members once nothing has arrived for the maximum suspicion timeout.
 *
 * Without helpers, only the regular probes can fail, and the local health score slows those to one
 * in nine periods. The last of 100 members would need 15 minutes to find the others dead.
 *
 * More likely, this node is the one that is cut off. So these deaths are only presumed: it tells
 * nobody, and drops them when a member lists the same version as live. Otherwise its return would
 * make the whole cluster refute.
 */
import { coverageMark } from '../../core/index.ts';
import type { MembershipEnv } from '../contract/env.ts';
import type { MembershipView } from '../swim/membership-view.ts';

export class LastSurvivor {
  readonly #view: MembershipView;
  #messagesSeen = 0;
  /** Probe periods since the last message, in units of the probe interval. A pause adds nothing. */
  #silentIntervals = 0;

  constructor(view: MembershipView) {
    this.#view = view;
  }

  /** @param intervals planned length of the period that begins now, in probe intervals */
  handlePeriod(env: MembershipEnv, intervals: number): void {
    const { config, messagesReceived, roster, suspicions } = this.#view;
    if (messagesReceived !== this.#messagesSeen || roster.live <= 1) {
      this.#messagesSeen = messagesReceived;
      this.#silentIntervals = 0;
    } else if (
      this.#silentIntervals * config.probeIntervalMs >=
      config.suspicionBeta * suspicions.minMs
    ) {
      this.#giveUp(env);
    }
    this.#silentIntervals += intervals;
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
