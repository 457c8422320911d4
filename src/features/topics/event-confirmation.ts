/** Finds out when another member has events of this node. Events have no acknowledgement. */
import { Alarm } from '../../core/index.ts';
import { isGuest } from '../../membership/members/guest.ts';
import { CONFIRM_MS, Keepers } from '../kit/keepers.ts';
import type { EventAntiEntropy } from './repair/event-anti-entropy.ts';
import type { TopicContext } from './store/topic-context.ts';
import { type TopicEnv, Timer } from './wire/env.ts';

export class EventConfirmation {
  readonly #topics: TopicContext;
  readonly #antiEntropy: EventAntiEntropy;
  readonly #keepers: Keepers;
  readonly #rounds = new Alarm(Timer.ConfirmEvents);
  /** The last event that is awaited, and the last one whose outcome has been reported. */
  #awaited = 0;
  #reported = 0;
  /** Time of the first request since the last report. */
  #sinceMs = Infinity;

  constructor(topics: TopicContext, antiEntropy: EventAntiEntropy) {
    this.#topics = topics;
    this.#antiEntropy = antiEntropy;
    this.#keepers = new Keepers(topics.view);
  }

  /** `events-confirmed` follows, also if an earlier report has covered this event. */
  await(env: TopicEnv, seq: number): void {
    this.#reported = Math.min(this.#reported, seq - 1);
    this.#awaited = Math.max(this.#awaited, seq);
    this.#rounds.set(env, 0);
  }

  /** Call it after each message. */
  check(env: TopicEnv): void {
    if (this.#reported >= this.#awaited) return;
    const { sharedTo } = this.#topics.origins.own!;
    if (sharedTo > this.#reported) this.#report(env, sharedTo, true);
  }

  handleTimer(env: TopicEnv): void {
    if (!this.#rounds.handleTimer(env.now) || this.#reported >= this.#awaited) return;
    const { origins, view } = this.#topics;
    const waitedMs = env.now - (this.#sinceMs = Math.min(this.#sinceMs, env.now));
    if (waitedMs >= OVERDUE_MS) this.#keepers.replaceUsual();
    const peers = this.#keepers.usual(env.random);
    if (peers.length === 0 || waitedMs >= CONFIRM_MS)
      return this.#report(env, this.#awaited, peers.length === 0 && !isGuest(view.self.info));
    const { last, nodeId } = origins.own!;
    for (const peer of peers) {
      // A member answers each request with its ranges, also if it does not have the events.
      env.send(peer, { type: 'topic-want', ranges: [{ nodeId, from: last + 1, to: last + 1 }] });
      if (waitedMs >= OVERDUE_MS) this.#antiEntropy.requestDigest(env, peer);
    }
    // A request can overtake its event, so the next one follows soon.
    this.#rounds.set(env, Math.min(Math.max(waitedMs, ROUND_MS_MIN), ROUND_MS_MAX));
  }

  #report(env: TopicEnv, seq: number, isKept: boolean): void {
    [this.#reported, this.#sinceMs] = [seq, Infinity];
    env.emit({ type: 'events-confirmed', seq, isKept });
  }
}

const ROUND_MS_MIN = 2;
const ROUND_MS_MAX = 250;
/** Then other members are asked, and told to fetch the events. */
const OVERDUE_MS = 30;
