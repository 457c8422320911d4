/** Numbers, durations and times in the language of the page. */
import {
  chineseUnits,
  durationText as exactDurationText,
  wholeDurationText,
} from '../../src/core/quantity-text.ts';
import { language, type Language } from './language.ts';

/** Formats a duration: `0.457 ms`, `123 ms`, `2.3 s`, `52 s`, `5 min`, `3 h`, `2 d`. */
export function durationText(ms: number): string {
  const text = ms < 10_000 ? exactDurationText(ms) : wholeDurationText(ms);
  return language.value === 'zh' ? chineseUnits(text) : text;
}

/** Formats a time of this day; with the date if it is another day. */
export function timeText(at: number): string {
  const isToday = new Date(at).toDateString() === new Date().toDateString();
  return (isToday ? timeFormat() : dateFormat()).format(at);
}

export function numberText(value: number): string {
  return numberFormat().format(value);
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

const numberFormat = forLanguage((tag) => new Intl.NumberFormat(tag, { maximumFractionDigits: 1 }));
const TIME = { timeStyle: 'medium', hourCycle: 'h23' } as const;
const timeFormat = forLanguage((tag) => new Intl.DateTimeFormat(tag, TIME));
const dateFormat = forLanguage(
  (tag) => new Intl.DateTimeFormat(tag, { ...TIME, dateStyle: 'short' }),
);
