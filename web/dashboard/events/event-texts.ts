/** Describes an event without its subject, which stands before it. */
import type { HistoryEntry } from '../../../src/cluster/events/history-entry.ts';
import { textsOf } from '../../shared/language.ts';
import { chinese } from './chinese.ts';
import { english } from './english.ts';
import type { ShownEvent } from './shown-event.ts';

/** @param ownStart the agent's start: it can't have seen older members join */
export function eventText(event: ShownEvent, ownStart = 0): string {
  const { address, start = Infinity } = 'member' in event ? event.member : {};
  const fields = { address, runningSince: start < ownStart ? start : undefined, ...event };
  return (textsOf(TEXTS)[event.type] as (fields: object) => string)(fields);
}

export function historyText(entry: HistoryEntry): string {
  const type = entry.type === 'accused' || entry.type === 'slept' ? entry.type : MEMBER[entry.type];
  return (textsOf(TEXTS)[type] as (fields: object) => string)(entry);
}

const TEXTS = { en: english, zh: chinese };
const MEMBER = {
  joined: 'member-joined',
  rejoined: 'member-rejoined',
  suspected: 'member-suspected',
  refuted: 'member-refuted',
  failed: 'member-failed',
  left: 'member-left',
  evicted: 'member-evicted',
  unsound: 'member-unsound',
  sound: 'member-sound',
  updated: 'member-updated',
} as const;
