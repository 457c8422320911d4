import { computed } from '@preact/signals';
import { type NamedHistoryEntry, STATUS_AFTER } from '../../../src/cluster/events/history-entry.ts';
import { shownStatus } from '../../../src/agent/client/shown-status.ts';
import { events, history, info, members } from '../agent/live-cluster.ts';
import type { ArrivedEvent } from '../agent/member-changes.ts';
import type { Status } from '../status.ts';
import { eventText, historyText } from './event-texts.ts';

/** Event as the list shows it. */
export interface EventLine {
  readonly key: string;
  /** Milliseconds since 1970. */
  readonly at: number;
  /** Member that the event is about; undefined for the agent itself. */
  readonly name: string | undefined;
  readonly status: Status | undefined;
  readonly text: string;
}

/** All known events, oldest first. */
export const lines = computed(() => [
  ...history.value.map(lineOfEntry),
  ...events.value.map(lineOfEvent),
]);

/** The newest first. Fast, because it leaves out all others before it makes texts. */
export function latestLines(count: number): EventLine[] {
  const earlier = history.value.slice(-count).map(lineOfEntry);
  const recent = events.value.slice(-count).map(lineOfEvent);
  return [...earlier, ...recent].slice(-count).toReversed();
}

function lineOfEntry(entry: NamedHistoryEntry, index: number): EventLine {
  const { at, name, type } = entry;
  const key = `before ${index}`;
  return { key, at, name, status: STATUS_AFTER[type], text: historyText(entry) };
}

function lineOfEvent({ id, at, event }: ArrivedEvent): EventLine {
  const member = 'member' in event ? event.member : undefined;
  return {
    key: `${id}`,
    at,
    name: subjectOf(event),
    status: member && shownStatus(member),
    text: eventText(event, ownStart.value),
  };
}

function subjectOf(event: ArrivedEvent['event']): string | undefined {
  if (event.type === 'state-changed') return event.name;
  if (event.type === 'map-changed') return event.by && (names.value.get(event.by) ?? event.by);
  return 'member' in event ? event.member.name : undefined;
}

/** Unknown while the agent is joining, which is when it first sees the older members. */
const ownStart = computed(() => info.value?.start ?? 0);

/** Names of the members by their `nodeId`. */
const names = computed(() => {
  return new Map([...members.value.values()].map(({ name, nodeId }) => [nodeId, name]));
});
