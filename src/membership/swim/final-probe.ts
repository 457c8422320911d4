/** Pings a suspect once more, one probe timeout before its deadline, so that it can refute. */
import { coverageMark } from '../../core/index.ts';
import type { MembershipEnv } from '../contract/env.ts';
import type { MembershipView } from './membership-view.ts';
import type { PingSender } from './ping-sender.ts';
import { hasConclusiveAccusers, type Suspicion } from './suspicion.ts';

export class FinalProbe {
  readonly #view: MembershipView;
  readonly #pingSender: PingSender;

  constructor(view: MembershipView, pingSender: PingSender) {
    this.#view = view;
    this.#pingSender = pingSender;
  }

  /**
   * Repeats the ping while suspicions are doubtful: a faulty member causes so many false ones that
   * a single ping would sometimes be lost.
   */
  handleTimer(env: MembershipEnv, slot: number): void {
    const { config, refutations, suspicions } = this.#view;
    const suspicion = suspicions.get(slot);
    const dueMs = suspicion === undefined ? -Infinity : this.#nextPingMs(suspicion);
    if (!suspicions.finalProbes.isDue(env, slot, dueMs) || suspicion === undefined) return;
    const isSlow = this.#pingSender.isSlow(env.now, suspicion.update.info.peer);
    const repeats = config.doubt && !isSlow && refutations.castDoubt(env.now) ? REPEATED_PINGS : 0;
    if (suspicion.state !== 'probed') this.send(env, suspicion);
    else if (suspicion.repeatedPings < repeats) {
      coverageMark('final-ping-repeated');
      suspicion.repeatedPings++;
      this.#pingSender.repeatPing(env, suspicion.update.info.peer, this.#view.nextSeq());
    }
    if (suspicion.repeatedPings < repeats)
      suspicions.finalProbes.set(env, slot, this.#nextPingMs(suspicion));
  }

  send(env: MembershipEnv, suspicion: Suspicion): void {
    coverageMark('last-question');
    const { condition, config, suspicions } = this.#view;
    const { accusers, info } = suspicion.update;
    condition.handleFinalProbe(env.now, suspicion);
    suspicion.state = 'probed';
    const seq = this.#view.nextSeq();
    this.#pingSender.sendTimedPing(env, info.peer, seq);
    // Enough accusers found the port closed, so another connection would be refused too.
    const isRefused = hasConclusiveAccusers(accusers, suspicions.live);
    // In a very short suspicion, only that refusal shows that this node isn't cut off.
    const isUseless = isRefused || this.#pingSender.isSlow(env.now, info.peer);
    const needsStream = suspicion.isShortened || (!isUseless && this.#isDialler(env));
    if (config.streamProbe && needsStream) this.#pingSender.sendStreamPing(env, info.peer, seq);
  }

  #nextPingMs({ deadlineMs, repeatedPings, state }: Suspicion): number {
    const sent = state === 'probed' ? 1 + repeatedPings : 0;
    return deadlineMs - this.#view.config.probeTimeoutMs * (1 - sent * REPEAT_SHARE);
  }

  /**
   * Every member sends a final probe, so a connection from each would flood a paused process. One
   * is enough to make a suspect that only TCP reaches refute.
   */
  #isDialler({ random }: MembershipEnv): boolean {
    const others = this.#view.roster.live - 1;
    return others <= DIALLERS || random.below(others) < DIALLERS;
  }
}

/** Expected number of members whose final probe opens a connection. None does in 1 of 3,000. */
const DIALLERS = 8;
/** At 5 % loss, one final probe in a million loses all six round trips. */
const REPEATED_PINGS = 5;
/** Share of the probe timeout between two pings. It leaves half of the timeout for the last ack. */
const REPEAT_SHARE = 0.1;
