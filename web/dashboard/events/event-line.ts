import { computed } from '@preact/signals';
import { type NamedHistoryEntry, STATUS_AFTER } from '../../../src/cluster/events/history-entry.ts';
import { shownStatus } from '../../../src/agent/client/shown-status.ts';
import { events, history, info, members } from '../agent/live-cluster.ts';
import type { ArrivedEvent } from '../agent/member-changes.ts';
import type { PastEvent } from '../agent/past-events.ts';
import type { Status } from '../status.ts';
import { eventText, historyText } from './event-texts.ts';
import { withOwnName } from './with-own-name.ts';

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
export const lines = computed(() => known.value.map(lineOf));

/** The newest first. Fast, because it leaves out all others before it makes texts. */
export function latestLines(count: number): EventLine[] {
  return known.value.slice(-count).map(lineOf).toReversed();
}

const known = computed(() => [...(history.value ?? []), ...events.value]);

function lineOf(past: PastEvent, index: number): EventLine {
  return 'event' in past ? lineOfEvent(past) : lineOfEntry(past, index);
}

function lineOfEntry(entry: NamedHistoryEntry, index: number): EventLine {
  const { at, name, type } = entry;
  const key = `before ${index}`;
  return { key, at, name, status: STATUS_AFTER[type], text: historyText(withOwnName(entry)) };
}

function lineOfEvent({ id, at, event }: ArrivedEvent): EventLine {
  const member = 'member' in event ? event.member : undefined;
  return {
    key: `${id}`,
    at,
    name: subjectOf(event),
    status: member && shownStatus(member),
    text: eventText(withOwnName(event), ownStart.value),
  };
}

function subjectOf(event: ArrivedEvent['event']): string | undefined {
  if (event.type === 'state-changed') return event.name;
  if (event.type === 'map-changed') return event.by && (names.value.get(event.by) ?? event.by);
  return 'member' in event ? event.member.name : undefined;
}

const ownStart = computed(() => info.value?.start ?? 0);

/** Names of the members by their `nodeId`. */
const names = computed(() => {
  return new Map([...members.value.values()].map(({ name, nodeId }) => [nodeId, name]));
});
