/**
 * Asks a publisher which of its events it still has. If it has deleted a missing event, the gap is
 * reported at once.
 */
import { coverageMark, type Peer } from '../../../core/index.ts';
import type { TopicEnv } from '../wire/env.ts';
import type { LogRangeRequest, LogRange } from '../wire/messages.ts';
import type { OriginLog } from '../origins/origin-log.ts';
import type { TopicContext } from '../store/topic-context.ts';

export class PublisherRangeRequests {
  readonly #topics: TopicContext;

  constructor(topics: TopicContext) {
    this.#topics = topics;
  }

  /**
   * Asks a publisher for a report, unless a request is on its way. Returns false if the publisher
   * is not a live member.
   */
  requestRange(env: TopicEnv, origin: OriginLog): boolean {
    const { channels, counters, origins } = this.#topics;
    const peer = origins.publishers.peerOf(origin);
    if (peer === undefined) return false;
    const waitMs = Math.min(TIMEOUT_MS_MAX, TIMEOUT_MS * (origin.openRequests + 1));
    if (env.now - origin.requestedMs < waitMs) return true;
    origin.requestedMs = env.now;
    origin.openRequests++;
    counters.rangeRequests++;
    coverageMark('origin-asked');
    const message: LogRangeRequest = { type: 'topic-doubt', scope: 'range' };
    channels.request(env, peer, message, origin.openRequests - 1);
    return true;
  }

  /** Reports to another member which of its events this node has. */
  handleRangeRequest(env: TopicEnv, from: Peer): void {
    const { first = 1, last = 0 } = this.#topics.origins.own?.range ?? {};
    env.send(from, { type: 'topic-word', first, last });
  }

  /** Applies a publisher's report. Returns undefined if the sender has published nothing. */
  handleRange(from: Peer, { first, last }: LogRange): OriginLog | undefined {
    const { origins, view } = this.#topics;
    const { nodeId = '' } = view.roster.info(view.roster.slotOfPeer(from)) ?? {};
    const origin = origins.get(nodeId);
    if (origin === undefined) return undefined;
    origin.openRequests = 0;
    origin.publisherFirst = first;
    if (last > 0) origin.addClaim(from, first, last, true);
    return origin;
  }
}

/** A round trip around the world, with a busy machine at the other end. */
const TIMEOUT_MS = 500;
/** The timeout grows with each attempt up to this. */
const TIMEOUT_MS_MAX = 4000;
