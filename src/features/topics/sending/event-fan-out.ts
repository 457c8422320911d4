/**
 * Spreads the events of a rare publisher in a large cluster along a fan-out tree.
 *
 * A broadcast tree costs one flood, six copies for each member, which only later events repay. A
 * fan-out tree needs no preparation. Its packets are not acknowledged: each member announces the
 * event on its links, and a member that was missed fetches it.
 */
import { coverageMark } from '../../../core/index.ts';
import type { TopicEnv } from '../wire/env.ts';
import type { PublishedEvent } from '../events/published-event.ts';
import { isWithin, splitRange } from '../../kit/fan-out-tree.ts';
import { topicCodec } from '../wire/codec.ts';
import type { TopicFanOut } from '../wire/messages.ts';
import type { OriginLog } from '../origins/origin-log.ts';
import type { TopicContext } from '../store/topic-context.ts';

export class EventFanOut {
  readonly #topics: TopicContext;
  /** Earliest time for the next own event; never, once this node has a broadcast tree. */
  #nextMs = -Infinity;

  constructor(topics: TopicContext) {
    this.#topics = topics;
  }

  /** Sends an own event. Returns false if it must use the broadcast tree instead. */
  publish(env: TopicEnv, own: OriginLog, event: PublishedEvent): boolean {
    const { overlay, view } = this.#topics;
    const isRare = env.now >= this.#nextMs && this.#topics.allowsFanOut;
    this.#nextMs = Infinity;
    if (!isRare || overlay.degree === 0 || event.trace !== undefined || event.form !== 'whole')
      return false;
    const runs = [{ origin: own.publisher, events: [event] }] as const;
    const message: TopicFanOut = { type: 'topic-fan-out', ...ALL_MEMBERS, runs };
    if (topicCodec.sizeOf(message) > view.config.packetBytesMax) return false;
    this.#nextMs = env.now + RARE_MS;
    own.offeredTo = event.last;
    this.forward(env, message);
    return true;
  }

  /** Sends the message on to the other members in its range. */
  forward(env: TopicEnv, message: TopicFanOut): void {
    const { counters, view } = this.#topics;
    const { roster, self, config } = view;
    if (message.first >= message.last || topicCodec.sizeOf(message) > config.packetBytesMax) return;
    coverageMark('event-fan-out');
    const holders = [self.info.nodeId, message.runs[0].origin.nodeId];
    const members = [...view.liveMembers()].filter(
      ({ nodeId }) => isWithin(nodeId, message) && !holders.includes(nodeId),
    );
    for (const part of splitRange(members, FANOUT)) {
      // A member at an end of its range is in no smaller range, so it gets no second copy.
      const to = part.members.find((info) => roster.status(roster.slotOfInfo(info)) === 'alive');
      env.send((to ?? part.members[0]!).peer, { ...message, ...part.range });
      counters.payloads.eager++;
    }
  }
}

const ALL_MEMBERS = { first: '0000000000000000', last: 'ffffffffffffffff' };
/** About the number of links, so that no member sends more than in a flood. */
const FANOUT = 8;
/** More frequent events get a broadcast tree, because links batch and retransmit them. */
const RARE_MS = 10_000;
