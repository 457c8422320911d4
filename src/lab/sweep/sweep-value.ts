import { parseDuration, parseShare } from '../../core/setting-text.ts';

/** Reads a switch, a number, a time such as `5s`, or a share such as `5%`. Other text stays. */
export function parseSweepValue(text: string): number | string | boolean {
  if (text === 'true' || text === 'false') return text === 'true';
  const number = Number(text);
  return Number.isFinite(number) ? number : (parseDuration(text) ?? parseShare(text) ?? text);
}
