import { parseDuration, parseShare } from '../../core/setting-text.ts';

/** Parses a boolean, number, duration (`5s`) or percentage (`5%`). Other strings are unchanged. */
export function parseSweepValue(text: string): number | string | boolean {
  if (text === 'true' || text === 'false') return text === 'true';
  const number = Number(text);
  return Number.isFinite(number) ? number : (parseDuration(text) ?? parseShare(text) ?? text);
}
