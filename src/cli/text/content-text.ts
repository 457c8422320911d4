/** Keys, values and events as text. */
import type {
  FollowNotice,
  JsonContent,
  ListedEntry,
  WatchNotice,
} from '../../agent/client/messages.ts';

/** `load  0.7` */
export function entryLine(entry: ListedEntry): string {
  return `${entry.key}  ${valueText(entry)}`;
}

/** `12:30:00.000  load  0.7` */
export function watchLine(notice: WatchNotice, now: number): string {
  const time = timeText(now);
  if (notice.type === 'overflow') return `${time}  … ${notice.dropped} changes missed`;
  return `${time}  ${notice.key}  ${valueText(notice, 'deleted')}`;
}

/** `12:30:00.000  web-1  key  "text"` */
export function followLine(notice: FollowNotice, now: number): string {
  // Events do not contain their time.
  const isEarlier = notice.type !== 'overflow' && notice.replayed;
  const time = isEarlier ? 'earlier     ' : timeText(now);
  switch (notice.type) {
    case 'overflow':
      return `${time}  … ${notice.dropped} events missed`;
    case 'gap': {
      const { from, origin, to } = notice;
      return `${time}  … events ${from} to ${to} from ${origin} were lost`;
    }
    case 'event': {
      const key = notice.key === undefined ? '' : `  ${notice.key}`;
      return `${time}  ${notice.origin}${key}  ${valueText(notice)}`;
    }
  }
}

/** UTC, without the date. */
function timeText(ms: number): string {
  return new Date(ms).toISOString().slice(11, 23);
}

function valueText({ value, base64 }: JsonContent, none = 'still being fetched'): string {
  if (base64 !== undefined) return `(${Buffer.byteLength(base64, 'base64')} bytes)`;
  if (value === undefined) return `(${none})`;
  const text = JSON.stringify(value);
  return text.length > VALUE_CHARS_MAX ? `${text.slice(0, VALUE_CHARS_MAX)}…` : text;
}

/** Two lines of a terminal. */
const VALUE_CHARS_MAX = 160;
