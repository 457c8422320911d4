/**
 * The state of the search for one log's start. `start-finder.ts` explains what a start is.
 *
 * | from             | if                                                     | to               |
 * | ---------------- | ------------------------------------------------------ | ---------------- |
 * | any              | the publisher names an event that is certainly old     | known            |
 * | any              | the publisher's reply is too slow to prove that        | asking-publisher |
 * | any              | that happens for the third time                        | known, and a gap |
 * | any, if brief    | the publisher's first event is pushed to this node     | known            |
 * | unlisted         | the publisher appears in the member list               | asking-publisher |
 * | unlisted         | 5 s pass                                               | needs-members    |
 * | asking-publisher | it is gone, or 10 s pass (150 ms if brief)             | needs-members    |
 * | needs-members    | a round of questions starts, or a member replies       | asking-members   |
 * | asking-members   | a member names an old event, and doubts no later one   | vouched          |
 * | asking-members   | all replied, and covered the announced events; or 10 s | assumed          |
 * | vouched          | the round ends (or has run for 150 ms, if brief)       | assumed          |
 * | assumed          | other events turn up before any was delivered as new   | a new search     |
 *
 * A search begins as `asking-publisher`, or as `unlisted` if events arrive before their publisher's
 * member entry, as when clusters merge. Early replies from members are remembered, so it can skip
 * states. `known` and `assumed` end it, and are stored in `OriginLog.start`.
 */
import { ROUNDING_MS } from '../../../core/index.ts';
import type { EventRange } from '../wire/messages.ts';
import type { RoundProgress } from './start-questions.ts';
import { MEETING_MS } from './silent-publishers.ts';

type SearchState = 'unlisted' | 'asking-publisher' | FallbackState;
type FallbackState = 'needs-members' | 'asking-members' | 'vouched';
export type PublisherStatus = 'unlisted' | 'live' | 'gone';
type SearchStep = 'wait' | 'ask-members' | 'assume';

export class StartSearch {
  /** True if this node joined long ago, and has probably just missed a publisher's first event. */
  readonly isBrief: boolean;
  /** The state whenever the search isn't waiting for the publisher. */
  #fallback: FallbackState = 'needs-members';
  /** When the search began, or the publisher last replied. Timeouts count from here. */
  #sinceMs: number;
  #nextQuestionMs: number;
  #questions = 0;
  #slowReplies = 0;
  #publisherDoubt: EventRange | undefined;
  #memberDoubt: { readonly range: EventRange; readonly from: 'announcement' | 'reply' } | undefined;

  constructor(now: number, isBrief: boolean) {
    this.isBrief = isBrief;
    this.#sinceMs = this.#nextQuestionMs = now;
  }

  /** How often the publisher has been asked. */
  get questions(): number {
    return this.#questions;
  }

  /** Events that may be old or new, according to the publisher's most precise reply. */
  get publisherDoubt(): EventRange | undefined {
    return this.#publisherDoubt;
  }

  /** Events that may be old or new, according to announcements and other members' replies. */
  get memberDoubt(): EventRange | undefined {
    return this.#memberDoubt?.range;
  }

  get isVouched(): boolean {
    return this.#fallback === 'vouched';
  }

  get expectsOldEvents(): boolean {
    return !this.isBrief || this.#memberDoubt !== undefined || this.#publisherDoubt !== undefined;
  }

  nextStep(now: number, publisher: PublisherStatus, round: RoundProgress): SearchStep {
    const isRoundOver = round.isAnswered || round.isExpired;
    switch (this.#state(now, publisher)) {
      case 'unlisted':
      case 'asking-publisher':
        return 'wait';
      case 'needs-members':
        return isRoundOver ? 'ask-members' : 'wait';
      case 'asking-members':
        if (isRoundOver && now - this.#sinceMs >= SEARCH_MS_MAX) return 'assume';
        // If no reply covers announced events, the member that has them may not be listed yet.
        if (round.isAnswered && this.#memberDoubt?.from !== 'announcement') return 'assume';
        return round.isExpired ? 'ask-members' : 'wait';
      case 'vouched':
        return isRoundOver || (this.isBrief && now >= round.startMs + BRIEF_MS) ? 'assume' : 'wait';
    }
  }

  /** A live publisher is asked in every state, because its reply beats any other. */
  isQuestionDue(now: number): boolean {
    return now >= this.#nextQuestionMs - ROUNDING_MS;
  }

  notePublisherAsked(now: number): void {
    this.#nextQuestionMs = now + Math.min(RETRY_MS * ++this.#questions, RETRY_MS_MAX);
  }

  noteMembersAsked(): void {
    if (this.#fallback === 'needs-members') this.#fallback = 'asking-members';
  }

  /** These events were announced too long after the join to be certainly old. */
  handleAnnouncement(range: EventRange): void {
    this.#memberDoubt ??= { range, from: 'announcement' };
  }

  /** @param doubt the events that the member can't place before or after the join, if any */
  handleMemberReply(doubt: EventRange | undefined): void {
    this.noteMembersAsked();
    if (doubt === undefined) this.#fallback = 'vouched';
    else if (doubt.last >= (this.memberDoubt?.last ?? 0))
      this.#memberDoubt = { range: doubt, from: 'reply' };
  }

  /** The publisher's reply doesn't prove that these events are old. A faster round trip might. */
  handleSlowReply(now: number, doubt: EventRange): 'retry' | 'give-up' {
    if (doubt.last < (this.#publisherDoubt?.last ?? Infinity)) this.#publisherDoubt = doubt;
    // Replies that arrive together count once.
    if (this.#nextQuestionMs > now && ++this.#slowReplies >= SLOW_REPLIES_MAX) return 'give-up';
    this.#sinceMs = this.#nextQuestionMs = now;
    return 'retry';
  }

  #state(now: number, publisher: PublisherStatus): SearchState {
    const waitedMs = now - this.#sinceMs;
    if (publisher === 'unlisted' && waitedMs < MEETING_MS) return 'unlisted';
    const timeoutMs = this.isBrief ? BRIEF_MS : SEARCH_MS_MAX;
    return publisher === 'live' && waitedMs < timeoutMs ? 'asking-publisher' : this.#fallback;
  }
}

/** A brief search delays live events, so it allows the publisher, then members, one round trip. */
const BRIEF_MS = 150;
/** An unresponsive member is usually declared dead within this time. */
const SEARCH_MS_MAX = 10_000;
/** After this many slow replies, a faster one is unlikely. */
const SLOW_REPLIES_MAX = 3;
/** Linear backoff: a lost packet is retried quickly, but a busy publisher isn't flooded. */
const RETRY_MS = 100;
const RETRY_MS_MAX = 2000;
