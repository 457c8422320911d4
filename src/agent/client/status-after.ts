import type { Status } from '../../core/index.ts';
import type { HistoryEntry } from './history-entry.ts';

/** Status of a member after an event. Missing events do not change it. */
export const STATUS_AFTER: Readonly<Partial<Record<HistoryEntry['type'], Status>>> = {
  joined: 'alive',
  rejoined: 'alive',
  refuted: 'alive',
  suspected: 'suspect',
  failed: 'dead',
  left: 'left',
  evicted: 'evicted',
};
