/** Sends stored events to members that fetch them, at a limited rate. Large ones need a channel. */
import { BoundedMap, RateLimit } from '../../../core/index.ts';
import type { Peer } from '../../../core/index.ts';
import type { Delivery } from '../../channel/waiting.ts';
import { STALL_MS } from '../../channel/way.ts';
import type { TopicEnv } from '../wire/env.ts';
import { isLarge, LARGE_LIFETIME_MS, type PublishedEvent } from '../events/published-event.ts';
import { unpack } from '../events/event-pack.ts';
import { LIST_BYTES, EVENT_RANGE_BYTES, PAGE_BYTES_MAX } from '../wire/codec.ts';
import type { EventRange, FetchRange, TopicFetchReply, TopicFetch } from '../wire/messages.ts';
import { preparedPages } from '../../../membership/wire/pages.ts';
import type { OriginLog } from '../origins/origin-log.ts';
import { RunList } from '../wire/run-list.ts';
import type { TopicContext } from '../store/topic-context.ts';

interface RepeatedRequest {
  readonly seq: number;
  readonly firstMs: number;
  lastMs: number;
  count: number;
}

export class FetchResponder {
  readonly #topics: TopicContext;
  readonly #byteLimit = new RateLimit(REPLY_BYTES_PER_SECOND_MAX);
  /** The replies that took a channel, by member and first event. */
  readonly #largeReplies = new BoundedMap<string, Delivery>(LARGE_REPLIES_MAX);
  /** The event that each member asks for, by member and publisher. */
  readonly #requests = new BoundedMap<string, RepeatedRequest>(REQUESTS_MAX);

  constructor(topics: TopicContext) {
    this.#topics = topics;
  }

  handleFetch(env: TopicEnv, from: Peer, { ranges }: TopicFetch): void {
    const [next] = ranges;
    const origin = next && this.#topics.origins.get(next.nodeId);
    if (origin === this.#topics.origins.own) this.#topics.origins.keepOwn();
    const item = next && origin?.log.get(next.from);
    if (item !== undefined) this.#noteRequest(env, from, next!);
    if (item !== undefined && isLarge(item)) this.#sendLarge(env, from, origin!, item);
    else this.sendPages(env, from, ranges);
  }

  /** Warns of a member whose requests arrive, while the replies do not. */
  #noteRequest(env: TopicEnv, peer: Peer, { from: seq, nodeId }: FetchRange): void {
    const { now } = env;
    const id = `${peer} ${nodeId}`;
    const known = this.#requests.get(id);
    if (known?.seq !== seq || now - known.lastMs > STUCK_MS) {
      this.#topics.askedMs = now;
      this.#requests.setNewest(id, { seq, firstMs: now, lastMs: now, count: 1 });
    } else if (now - known.lastMs >= REQUEST_MS_MIN) {
      known.lastMs = now;
      if (++known.count >= STUCK_REQUESTS && now - known.firstMs >= STUCK_MS)
        this.#topics.warnOf(env, peer, 'no-tcp');
    }
  }

  #sendLarge(env: TopicEnv, to: Peer, origin: OriginLog, item: PublishedEvent): void {
    const { channels, counters, traces } = this.#topics;
    if (channels.statusOf(to).isBlocked) {
      this.#topics.warnOf(env, to, 'no-tcp');
      return channels.open(env, to, 'any');
    }
    const id = `${to} ${origin.nodeId} ${item.seq}`;
    // The member repeats its request.
    if (this.#largeReplies.get(id)?.isPast === false) return;
    if (!this.#allows(env, item)) return;
    counters.payloads.fetch++;
    const events = [traces.addHop(env, origin.nodeId, origin.log.lasting(item), 'fetch')];
    const runs = [{ origin: origin.publisher, events }];
    const page: TopicFetchReply = { type: 'topic-page', ranges: [origin.range], runs };
    this.#largeReplies.set(id, channels.send(env, to, page, env.now + LARGE_LIFETIME_MS, STALL_MS));
  }

  sendPages(env: TopicEnv, from: Peer, ranges: readonly FetchRange[]): void {
    const { origins, view } = this.#topics;
    const available: EventRange[] = [];
    const pages = [new RunList()];
    let isCut = false;
    for (const range of ranges.slice(0, RANGES_MAX)) {
      const origin = origins.get(range.nodeId);
      if (origin === undefined) continue;
      available.push(origin.range);
      isCut ||= !this.#addEvents(env, pages, origin, range);
    }
    if (available.length === 0) return;
    const bytes = LIST_BYTES + pages[0]!.bytes + available.length * EVENT_RANGE_BYTES;
    const replies = pages.map(({ runs }, i): TopicFetchReply => {
      return { type: 'topic-page', ranges: i === 0 ? available : [], runs };
    });
    const lastSent = pages.at(-1)!.runs.at(-1)?.events.at(-1)?.last ?? Infinity;
    const fitsPacket = pages.length === 1 && bytes <= view.config.packetBytesMax;
    // Without this the member would wait for the next page.
    if ((isCut || !fitsPacket) && lastSent < ranges.at(-1)!.to)
      replies.push({ type: 'topic-page', ranges: available, runs: [] });
    if (fitsPacket) return replies.forEach((reply) => env.send(from, reply));
    // A member has one open fetch for each publisher, so it has given up the one before.
    const subject = available[0]!.nodeId;
    view.streamSender.send(
      env,
      from,
      'topic-page',
      Object.assign(preparedPages(replies), { subject }),
    );
  }

  /** Returns false if a limit or a large event ends the reply. */
  #addEvents(env: TopicEnv, pages: RunList[], origin: OriginLog, range: FetchRange): boolean {
    const { counters, traces } = this.#topics;
    let left = RANGE_EVENTS_MAX;
    for (const item of origin.log.peek(range.from, range.to)) {
      if (isLarge(item)) return false;
      for (const single of unpack(origin.log.lasting(item), range.from, range.to)) {
        const page = pages.at(-1)!;
        const areFull = pages.length >= PAGES_MAX && page.bytes > PAGE_BYTES_MAX / 2;
        if (left-- === 0 || areFull || !this.#allows(env, single)) return false;
        if (single.form === 'whole') counters.payloads.fetch++;
        const event = traces.addHop(env, origin.nodeId, single, 'fetch');
        if (page.add(origin.publisher, event, page.bytes > 0 ? PAGE_BYTES_MAX : Infinity)) continue;
        pages.push(new RunList());
        pages.at(-1)!.add(origin.publisher, event);
      }
    }
    return true;
  }

  #allows({ now }: TopicEnv, { bytes }: PublishedEvent): boolean {
    const isAllowed = this.#byteLimit.allow(now, bytes);
    if (!isAllowed) this.#topics.counters.unansweredFetches++;
    return isAllowed;
  }
}

/** Limits for one fetch: ranges, and events in each. */
export const RANGES_MAX = 16;
export const RANGE_EVENTS_MAX = 1024;
/** Pages of one reply. More would take longer than the fetching node waits for the next page. */
const PAGES_MAX = 4;
/** A member counts as stuck after this many requests for one event, and this time. */
const STUCK_REQUESTS = 5;
const STUCK_MS = 15_000;
/** Requests that have piled up while this node was paused count as one. */
const REQUEST_MS_MIN = 400;
/** A member that is forgotten is counted anew. */
const REQUESTS_MAX = 1024;
/** The replies of two seconds. */
const LARGE_REPLIES_MAX = 256;
/** Limit of the replies to all members together. */
const REPLY_BYTES_PER_SECOND_MAX = 8 * 1024 * 1024;
