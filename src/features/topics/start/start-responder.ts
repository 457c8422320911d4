/**
 * Answers the question of a member's `StartFinder`: "which events existed so many ms ago?"
 *
 * Own events from after this node met the member are never old, however late the question comes.
 */
import { BoundedMap, isLive, type NodeId, type Peer } from '../../../core/index.ts';
import type { Member } from '../../../membership/contract/events.ts';
import { ListPages } from '../../../membership/wire/pages.ts';
import { LIST_BYTES, LOG_START_BYTES, PAGE_BYTES_MAX } from '../wire/codec.ts';
import type { TopicEnv } from '../wire/env.ts';
import type { LogStart, StartQuestion, TopicStarts } from '../wire/messages.ts';
import type { OriginLog } from '../origins/origin-log.ts';
import type { TopicContext } from '../store/topic-context.ts';
import { ASKING_MEMBERS_MAX } from './silent-publishers.ts';

export class StartResponder {
  readonly #topics: TopicContext;
  /** The last own event at the time when this node met a member, for the latest members. */
  readonly #lastWhenMet = new BoundedMap<NodeId, number>(ASKING_MEMBERS_MAX);

  constructor(topics: TopicContext) {
    this.#topics = topics;
    if (topics.view.roster.live > ASKING_MEMBERS_MAX) return;
    for (const { nodeId } of topics.view.liveMembers()) this.#lastWhenMet.set(nodeId, 0);
  }

  handleMemberChange(before: Member | undefined, after: Member): void {
    if (after.nodeId !== before?.nodeId && isLive(after.status))
      this.#lastWhenMet.setNewest(after.nodeId, this.#topics.origins.own?.last ?? 0);
  }

  handleQuestion(env: TopicEnv, from: Peer, { ageMs, scope }: StartQuestion): void {
    const { origins, view } = this.#topics;
    const logs = [...(scope === 'all' ? origins.all() : origins.own ? [origins.own] : [])];
    const timeMs = env.now - ageMs;
    const ownMax = this.#lastWhenMet.get(view.book.nodeIdOf(from));
    const pages = new ListPages(logs, {
      bytesMax: PAGE_BYTES_MAX,
      read: (origin, now) =>
        origin.start === 'open'
          ? undefined
          : startOf(origin, timeMs, now, origin === origins.own ? ownMax : undefined),
      bytesOf: () => LOG_START_BYTES,
      toMessage: (starts): TopicStarts => ({ type: 'topic-starts', scope, starts }),
    });
    if (LIST_BYTES + logs.length * LOG_START_BYTES <= view.config.packetBytesMax)
      env.send(from, pages.next(env.now));
    else view.streamSender.send(env, from, 'topic-starts', Object.assign(pages, { subject: '' }));
  }
}

/** If this node has joined after that time, it can only name its own start. */
function startOf(origin: OriginLog, timeMs: number, now: number, oldMax = Infinity): LogStart {
  const { replayedTo, replayRange, timeline } = origin;
  const oldTo = Math.max(Math.min(timeline.lastAt(timeMs), oldMax), replayedTo);
  const ageMs = Math.floor(Math.min(Math.max(0, now - timeline.timeOf(oldTo)), 2 ** 40));
  const isCut = replayRange.first > origin.log.first;
  return {
    ...replayRange,
    oldTo,
    ageMs,
    unsureTo: Math.min(timeline.unsureAt(timeMs), oldMax),
    isCut,
  };
}
