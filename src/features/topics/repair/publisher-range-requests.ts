/**
 * Asks a publisher which of its events it still has. If it has deleted a missing event, the gap is
 * reported at once.
 */
import { coverageMark, type Peer } from '../../../core/index.ts';
import type { TopicEnv } from '../env.ts';
import type { LogRangeRequest, LogRange } from '../messages.ts';
import type { OriginLog } from '../origin-log.ts';
import type { TopicContext } from '../topic-context.ts';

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
    const { counters, origins, view } = this.#topics;
    const peer = origins.peerOf(origin);
    if (peer === undefined) return false;
    const waitMs = Math.min(TIMEOUT_MS_MAX, TIMEOUT_MS * (origin.openRequests + 1));
    if (env.now - origin.requestedMs < waitMs) return true;
    origin.requestedMs = env.now;
    origin.openRequests++;
    counters.rangeRequests++;
    coverageMark('origin-asked');
    const message: LogRangeRequest = { type: 'topic-doubt', nonce: 0 };
    // Every second attempt goes by stream, in case packets do not arrive. So does its reply.
    if (origin.openRequests % 2 === 1) env.send(peer, message);
    else env.sendReliably(peer, message, view.nextSeq());
    return true;
  }

  /** Reports to another member which of its events this node has, in the log or on the link. */
  handleRangeRequest(env: TopicEnv, from: Peer, { nonce }: LogRangeRequest): void {
    const { origins, overlay } = this.#topics;
    const { own } = origins;
    const { first = 1, last = 0 } = own?.range ?? {};
    const queued = own && overlay.linkTo(from)?.firstUndelivered(own);
    env.send(from, { type: 'topic-word', nonce, first: Math.min(first, queued ?? first), last });
  }

  /** Applies a publisher's report. Returns undefined if the sender has published nothing. */
  handleRange(from: Peer, { first, last }: LogRange): OriginLog | undefined {
    const { origins, view } = this.#topics;
    const { nodeId = '' } = view.roster.info(view.roster.slotOfPeer(from)) ?? {};
    const origin = origins.get(nodeId);
    if (origin === undefined) return undefined;
    origin.openRequests = 0;
    origin.publisherFirst = first;
    if (last >= first) origin.addClaim(from, first, last, true);
    return origin;
  }
}

/** A round trip around the world, with a busy machine at the other end. */
const TIMEOUT_MS = 500;
/** The timeout grows with each attempt up to this. */
const TIMEOUT_MS_MAX = 4000;
