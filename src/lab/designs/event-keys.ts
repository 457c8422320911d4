/** Recognises published events in each design: Fabric's blocks and a rumor are events, too. */
import type { HearsayEvent, HearsayMessage } from '../../cluster/protocol/features.ts';
import { unbatched } from '../../features/channel/messages.ts';
import { unpack } from '../../features/topics/events/event-pack.ts';
import type { FabricEvent, FabricMessage } from '../../systems/fabric/messages.ts';
import type { RumorEvent, RumorMessage } from '../../systems/rumor/messages.ts';
import type { SerfEvent, SerfMessage, UserEvent } from '../../systems/serf/messages.ts';

export type NodeEvent = HearsayEvent | FabricEvent | RumorEvent | SerfEvent;

/** Identifies the published event that a node delivers, if it does. */
export function deliveredKey(event: NodeEvent): string | undefined {
  if (event.type === 'event-published') return `${event.origin.nodeId} ${event.seq}`;
  if (event.type === 'user-event') return serfKey(event.event);
  if (event.type === 'block-added') return String(event.height);
  return event.type === 'informed' ? 'rumor' : undefined;
}

/** Identifies the published events whose content a message carries. */
export function carriedKeys(design: string, message: unknown): readonly string[] {
  return CARRIED[design]?.(message as never) ?? [];
}

const CARRIED: Readonly<Record<string, (message: never) => readonly string[]>> = {
  hearsay: (message: HearsayMessage) =>
    (unbatched(message) as HearsayMessage[])
      .flatMap((each) =>
        each.type === 'topic-flow' || each.type === 'topic-direct' || each.type === 'topic-page'
          ? each.runs
          : [],
      )
      .flatMap(({ origin, events }) =>
        events
          .flatMap((item) => unpack(item))
          .filter(({ form }) => form === 'whole')
          .map(({ seq }) => `${origin.nodeId} ${seq}`),
      ),
  serf(message: SerfMessage) {
    if (message.type === 'push-pull') return message.events.map(serfKey);
    const updates = 'updates' in message ? message.updates : [];
    return updates.filter((update) => update.type === 'event').map(serfKey);
  },
  fabric(message: FabricMessage) {
    const pushed = message.type === 'push' ? message.items : [];
    const items = message.type === 'blocks' ? message.blocks : pushed;
    return items.flatMap((item) => (item.type === 'block' ? String(item.height) : []));
  },
  rumor: ({ type }: RumorMessage) => (type === 'rumor' ? [type] : []),
};

function serfKey({ time, name, payload }: UserEvent): string {
  return `${time} ${name}=${payload}`;
}
