/**
 * Numbers, signs and sends the events of this node. A single event leaves at once. The others of a
 * turn of the event loop leave as packs, when one is full or the turn ends.
 */
import { Alarm, HearsayError } from '../../../core/index.ts';
import { Turn } from '../../channel/turn.ts';
import { Timer, type TopicEnv } from '../wire/env.ts';
import type { EventFanOut } from './event-fan-out.ts';
import type { EventMesh } from './event-mesh.ts';
import { PACK_BYTES_MAX, PACK_EVENTS_MAX, packEvents } from '../events/event-pack.ts';
import type { OriginLog } from '../origins/origin-log.ts';
import { ORIGINS_MAX } from '../store/origin-logs.ts';
import { HAVE_DELAY_MS, type LinkSender } from './link-sender.ts';
import { makePublishedEvent, type Format } from '../events/published-event.ts';
import { eventStatement } from '../wire/signed-events.ts';
import type { TopicContext } from '../store/topic-context.ts';

export interface EventToPublish {
  readonly topic: string;
  readonly body: Uint8Array;
  readonly format: Format;
  /** Replaces older events of this topic and key that are not sent yet. */
  readonly key?: string | undefined;
  /** Records the path to each member. */
  readonly trace?: boolean | undefined;
}

export class EventPublisher {
  readonly #topics: TopicContext;
  readonly #sender: LinkSender;
  readonly #fanOut: EventFanOut;
  readonly #mesh: EventMesh;
  readonly #turn = new Turn(new Alarm(Timer.PublishTurn));
  /** The first event of the log that no link knows of yet, and the size from there on. */
  #unsentFrom = 0;
  #unsentBytes = 0;

  constructor(topics: TopicContext, sender: LinkSender, fanOut: EventFanOut, mesh: EventMesh) {
    this.#topics = topics;
    this.#sender = sender;
    this.#fanOut = fanOut;
    this.#mesh = mesh;
  }

  get hasUnsent(): boolean {
    return this.#unsentBytes > 0;
  }

  /** Stores an event and delivers it to the application of this node. Returns its number. */
  publish(env: TopicEnv, { topic, body, format, key = '', trace }: EventToPublish): number {
    const { counters, origins, traces, view } = this.#topics;
    const own = this.#ownLog();
    const seq = own.log.next;
    const hops = trace ? [] : undefined;
    const item = makePublishedEvent({ seq, form: 'whole', topic, key, format, body, trace: hops });
    const proof = view.self.signer?.sign(eventStatement(item, own.publisher));
    const event = proof === undefined ? item : makePublishedEvent({ ...item, proof });
    own.log.add(event);
    own.timeline.add(seq, env.now);
    counters.published++;
    traces.record(env, own.publisher, event);
    origins.emitNext(env, own);
    if (!this.hasUnsent) this.#unsentFrom = seq;
    this.#unsentBytes += event.bytes;
    // The next event is probably as large as this one.
    const isFull =
      this.#unsentBytes + event.bytes > PACK_BYTES_MAX ||
      seq + 1 - this.#unsentFrom >= PACK_EVENTS_MAX;
    if (this.#turn.add(env) || isFull) this.queueUnsent(env);
    return seq;
  }

  handleTurnEnd(now: number): void {
    this.#turn.end(now);
  }

  /** Packs the unsent events in the log, and queues them on each link. */
  queueUnsent(env: TopicEnv): void {
    if (!this.hasUnsent) return;
    const own = this.#ownLog();
    this.#unsentBytes = 0;
    for (const item of own.log.pack(this.#unsentFrom, packEvents)) {
      if (this.#fanOut.publish(env, own, item))
        this.#sender.announce(env, own, env.self, HAVE_DELAY_MS);
      else if (!this.#mesh.publish(env, own, item)) this.#sender.forward(env, own, item);
    }
    this.#topics.origins.trim(env, own);
  }

  #ownLog(): OriginLog {
    const { origins, view } = this.#topics;
    const own = origins.getOrCreate(view.self.info.nodeId);
    if (own !== undefined) return own;
    throw new HearsayError(
      'QUEUE_FULL',
      `publish: ${ORIGINS_MAX} other members are already publishing, which is the limit`,
    );
  }
}
