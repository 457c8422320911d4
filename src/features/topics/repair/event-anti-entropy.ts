/**
 * Compares the stored events with those of a random member, every 5 s while events arrive and every
 * 30 s otherwise. So each event reaches all members, even if links or the overlay fail.
 */
import { coverageMark } from '../../../core/index.ts';
import type { NodeId, Peer } from '../../../core/index.ts';
import { type TopicEnv, Timer } from '../wire/env.ts';
import type { FeatureView } from '../../../membership/list/feature-view.ts';
import { LIST_BYTES, EVENT_RANGE_BYTES, PAGE_BYTES_MAX } from '../wire/codec.ts';
import { ListPages } from '../../../membership/wire/pages.ts';
import { keepsCopies } from '../../../membership/joining/keeps-copies.ts';
import type { EventFetcher } from './event-fetcher.ts';
import type { EventRange, TopicDigest } from '../wire/messages.ts';
import type { OriginLogs } from '../store/origin-logs.ts';
import type { StartFinder } from '../start/start-finder.ts';
import type { TopicContext } from '../store/topic-context.ts';
import { ANTI_ENTROPY_MS } from '../events/times.ts';

export class EventAntiEntropy {
  readonly #topics: TopicContext;
  readonly #view: FeatureView;
  readonly #origins: OriginLogs;
  readonly #fetcher: EventFetcher;
  readonly #starts: StartFinder;
  #isStarted = false;
  /** Index of the first publisher in the next digest, if not all fit a packet. */
  #nextIndex = 0;

  constructor(topics: TopicContext, fetcher: EventFetcher, starts: StartFinder) {
    this.#starts = starts;
    this.#topics = topics;
    this.#view = topics.view;
    this.#origins = topics.origins;
    this.#fetcher = fetcher;
  }

  start(env: TopicEnv): void {
    if (this.#isStarted) return;
    this.#isStarted = true;
    env.after(ANTI_ENTROPY_MS * env.random.float(), Timer.EventAntiEntropy);
  }

  handleDigestTimer(env: TopicEnv): void {
    this.#origins.checkBudget(env);
    const peer = this.#view.pickPeer(env.random);
    if (peer !== undefined && this.#origins.size > 0) this.requestDigest(env, peer);
    env.after(this.#isActive(env) ? ANTI_ENTROPY_MS : IDLE_MS, Timer.EventAntiEntropy);
  }

  /** Sends a joining node the ranges of all stored events. */
  sendGreeting(env: TopicEnv, to: Peer): void {
    // Processes that are replaced before their first clean-up would pass a log on for ever.
    this.#origins.removeIdle(env, false);
    const ranges = [...this.#origins.all()].map((origin) => origin.replayRange).filter(hasNumbers);
    const { checksum, own } = this.#origins;
    const pages = new ListPages(ranges, {
      bytesMax: PAGE_BYTES_MAX,
      read: (range) => range,
      bytesOf: () => EVENT_RANGE_BYTES,
      toMessage: (page): TopicDigest => {
        return { type: 'topic-digest', purpose: 'greeting', checksum, ranges: page };
      },
    });
    if (ranges.length > 0) this.#topics.askedMs = env.now;
    // Events that have waited for a first member would go before the live ones on its link.
    if (own !== undefined && this.#view.roster.live <= 1) own.offeredTo = own.last;
    this.#view.streamSender.send(env, to, 'topic-digest', pages);
  }

  /** Asks a member for its ranges, and sends own ones. */
  requestDigest(env: TopicEnv, to: Peer): void {
    const { checksum } = this.#origins;
    const ranges = this.#nextRanges();
    env.send(to, { type: 'topic-digest', purpose: 'question', checksum, ranges });
  }

  /** Fetches what a member has and this node lacks. Replies to a question. */
  handleDigest(env: TopicEnv, from: Peer, { purpose, checksum, ranges }: TopicDigest): void {
    if (purpose === 'question' && checksum === this.#origins.checksum) {
      if (!keepsCopies(this.#view, from)) return;
      for (const origin of this.#origins.all()) origin.sharedTo = origin.range.last;
      return;
    }
    const { own } = this.#origins;
    for (const range of ranges) {
      if (range.nodeId === own?.nodeId && range.last + 1 < own.log.first && purpose === 'answer')
        this.#topics.warnOf(env, from, 'behind');
      const greeted = purpose === 'greeting' ? this.#origins.getIfNew(range) : undefined;
      if (greeted !== undefined) this.#starts.handleGreeting(env, from, greeted, range);
      const isMissing = this.#fetcher.noteAvailable(env, from, range, FETCH_DELAY_MS);
      if (isMissing) coverageMark('event-compared');
    }
    if (purpose === 'question') this.#sendDigestReply(env, from, ranges);
  }

  /** Sends the ranges in which this node has later events. */
  #sendDigestReply(env: TopicEnv, to: Peer, theirs: readonly EventRange[]): void {
    const theirLast = new Map(theirs.map(({ nodeId, last }) => [nodeId, last]));
    const own = theirs.map(({ nodeId }) => this.#origins.get(nodeId)?.range);
    const later = new Map<NodeId, EventRange>();
    for (const range of [...this.#nextRanges(), ...own]) {
      if (range === undefined || range.last <= (theirLast.get(range.nodeId) ?? 0)) continue;
      later.set(range.nodeId, range);
    }
    if (later.size === 0) return;
    const { checksum } = this.#origins;
    const ranges = [...later.values()].slice(0, this.#packetRangesMax);
    env.send(to, { type: 'topic-digest', purpose: 'answer', checksum, ranges });
  }

  /** The ranges of as many publishers as fit a packet, in rotation. */
  #nextRanges(): EventRange[] {
    const all = [...this.#origins.all()];
    const count = Math.min(all.length, this.#packetRangesMax);
    const next = [...all.slice(this.#nextIndex), ...all].slice(0, count);
    this.#nextIndex = (this.#nextIndex + count) % Math.max(1, all.length);
    return next.map(({ range }) => range).filter(hasNumbers);
  }

  get #packetRangesMax(): number {
    return Math.floor((this.#view.config.packetBytesMax - LIST_BYTES) / EVENT_RANGE_BYTES);
  }

  #isActive(env: TopicEnv): boolean {
    for (const { lastEventMs } of this.#origins.all())
      if (env.now - lastEventMs < RECENT_MS) return true;
    return false;
  }
}

/** A range without stored events still shows a member that it has missed some. */
function hasNumbers({ last }: EventRange): boolean {
  return last > 0;
}

/** Interval of anti-entropy if no event has arrived within `RECENT_MS`. */
const IDLE_MS = 30_000;
const RECENT_MS = 60_000;
/** A fetch waits this long, because the event may be on its way along the tree. */
const FETCH_DELAY_MS = 500;
