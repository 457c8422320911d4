/** Turns the recorded events of a member into periods, for a drawing. */
import { STATUS_AFTER, statusChanges } from '../../../src/cluster/events/history-entry.ts';
import type { HistoryEntry, RecordedStatus } from '../../../src/cluster/events/history-entry.ts';
import type { Status } from '../status.ts';

export interface StatusSpan {
  readonly status: Status;
  /** Milliseconds since 1970. */
  readonly from: number;
  readonly to: number;
}

/** Periods in which another member could not reach the member. */
export interface AccuserSpans {
  readonly accuser: string;
  readonly spans: readonly StatusSpan[];
}

/** Status of the member on this agent. Empty without entries that change it. */
export function statusSpans(history: readonly HistoryEntry[], now: number): StatusSpan[] {
  return spansOf(statusChanges(history), now);
}

export function spansOf(changes: readonly RecordedStatus[], now: number): StatusSpan[] {
  const real = changes.filter(({ status }, i) => status !== changes[i - 1]?.status);
  return real.map(({ at, status }, i) => ({ status, from: at, to: real[i + 1]?.at ?? now }));
}

/** A row for each member that suspected it. */
export function accuserSpans(history: readonly HistoryEntry[], now: number): AccuserSpans[] {
  const rows = new Map<string, StatusSpan[]>();
  const open = new Map<string, number>();
  const close = (to: number): void => {
    for (const [accuser, from] of open) {
      rows.set(accuser, [...(rows.get(accuser) ?? []), { status: 'suspect', from, to }]);
    }
    open.clear();
  };
  for (const entry of history) {
    if (entry.type === 'suspected' || entry.type === 'failed') {
      for (const { by } of entry.accusers) if (!open.has(by)) open.set(by, entry.at);
    }
    const status = STATUS_AFTER[entry.type];
    if (status !== undefined && status !== 'suspect') close(entry.at);
  }
  close(now);
  return [...rows].map(([accuser, spans]) => ({ accuser, spans }));
}
