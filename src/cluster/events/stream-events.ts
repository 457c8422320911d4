import { checkOptionNames } from '../../core/arguments.ts';
import { EventStream, streamOptions } from '../../features/kit/event-stream.ts';
import { signalOf, type SubscribeOptions } from '../../membership/api/subscription.ts';
import type { Instances } from '../instances.ts';
import { eventBytesOf } from './event-translator.ts';
import type { ClusterEvent } from './events.ts';

interface EventsOptions extends SubscribeOptions {
  /** Maximum number of unread events. Default: 1,024. */
  readonly bufferMax?: number;
}

/** See `Cluster.events`. */
export function streamEvents(node: Instances, options: EventsOptions): EventStream<ClusterEvent> {
  checkOptionNames('events', options, ['bufferMax', 'signal']);
  const signal = signalOf('events', options);
  const onEnd = node.listenToAll('events', (event) => {
    stream.push(event, eventBytesOf(event));
    if (event.type === 'closed') stream.end();
  });
  const stream = new EventStream<ClusterEvent>({
    bufferMax: options.bufferMax ?? EVENTS_MAX,
    ...streamOptions('events', node),
    onEnd,
    signal,
  });
  return stream;
}

/** Some 300 bytes each. */
const EVENTS_MAX = 1024;
