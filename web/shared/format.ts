/** Numbers, durations and times in the language of the page. */
import { language, textsOf, type Language } from './language.ts';

/** Formats a duration: `0.457 ms`, `123 ms`, `2.3 s`, `52 s`, `5 min`, `3 h`, `2 d`. */
export function durationText(ms: number): string {
  const { length, format, unit } = DURATIONS.find(({ below }) => ms < below) ?? DAYS;
  return `${format().format(Math.max(0, ms) / length)} ${textsOf(unit)}`;
}

/** Formats a time of this day; with the date if it is another day. */
export function timeText(at: number): string {
  const isToday = new Date(at).toDateString() === new Date().toDateString();
  return (isToday ? timeFormat() : dateFormat()).format(at);
}

export function numberText(value: number): string {
  return numberFormat().format(value);
}

/** Formats bytes: `512 byte`, `1.2 kB`, `3.4 MB`. */
export function bytesText(bytes: number): string {
  const { length, format } = BYTES.find(({ below }) => bytes < below) ?? MEGABYTES;
  return format().format(bytes / length);
}

/** Returns a function that creates the format once for each language, because that is slow. */
function forLanguage<T>(create: (language: Language) => T): () => T {
  const created = new Map<Language, T>();
  return () => {
    const { value } = language;
    const format = created.get(value) ?? create(value);
    created.set(value, format);
    return format;
  };
}

function unitFormat(unit: string, options: Intl.NumberFormatOptions) {
  return forLanguage((tag) => new Intl.NumberFormat(tag, { style: 'unit', unit, ...options }));
}

function truncatedFormat(digits: Intl.NumberFormatOptions) {
  return forLanguage((tag) => new Intl.NumberFormat(tag, { roundingMode: 'trunc', ...digits }));
}

const WHOLE = { maximumFractionDigits: 0 };
const TENTHS = { maximumFractionDigits: 1 };
const whole = truncatedFormat(WHOLE);
/** Rounded, like the times in the explanation of a suspicion. */
const tenths = forLanguage((tag) => new Intl.NumberFormat(tag, TENTHS));
const threeDigits = truncatedFormat({ maximumSignificantDigits: 3 });
const SECOND = { en: 's', zh: '秒' };
const DAYS = { length: 86_400_000, format: whole, unit: { en: 'd', zh: '天' } };
const DURATIONS = [
  { below: 1000, length: 1, format: threeDigits, unit: { en: 'ms', zh: '毫秒' } },
  { below: 10_000, length: 1000, format: tenths, unit: SECOND },
  { below: 120_000, length: 1000, format: whole, unit: SECOND },
  { below: 7_200_000, length: 60_000, format: whole, unit: { en: 'min', zh: '分钟' } },
  { below: 172_800_000, length: 3_600_000, format: whole, unit: { en: 'h', zh: '小时' } },
];

const MEGABYTES = { length: 1e6, format: unitFormat('megabyte', TENTHS) };
const BYTES = [
  { below: 1000, length: 1, format: unitFormat('byte', WHOLE) },
  { below: 1e6, length: 1000, format: unitFormat('kilobyte', TENTHS) },
];

const numberFormat = forLanguage((tag) => new Intl.NumberFormat(tag, TENTHS));
const TIME = { timeStyle: 'medium', hourCycle: 'h23' } as const;
const timeFormat = forLanguage((tag) => new Intl.DateTimeFormat(tag, TIME));
const dateFormat = forLanguage(
  (tag) => new Intl.DateTimeFormat(tag, { ...TIME, dateStyle: 'short' }),
);
