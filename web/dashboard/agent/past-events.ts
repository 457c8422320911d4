import type { NamedHistoryEntry } from '../../../src/cluster/events/history-entry.ts';
import type { ArrivedEvent } from './member-changes.ts';

export type PastEvent = NamedHistoryEntry | ArrivedEvent;

/**
 * Returns each event before a snapshot once, oldest first.
 *
 * @param recorded the agent's history. It's read after the snapshot, so it overlaps the stream.
 * @param shown the page's list so far, which also has the events that the agent doesn't record
 */
export function pastEvents(
  snapshotAt: number,
  recorded: readonly NamedHistoryEntry[],
  shown: readonly PastEvent[],
): PastEvent[] {
  const earlier = recorded.filter(({ at }) => at <= snapshotAt);
  const unrecorded = shown.filter((each) => 'event' in each && !isRecorded(each));
  return [...earlier, ...unrecorded].sort((a, b) => a.at - b.at);
}

function isRecorded({ event }: ArrivedEvent): boolean {
  return 'member' in event || ['joined', 'accused', 'slept'].includes(event.type);
}
