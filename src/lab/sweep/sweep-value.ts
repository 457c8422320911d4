import { parseDuration, parseNumber, parseShare } from '../../core/setting-text.ts';

/** Parses a boolean, number, duration (`5s`) or percentage (`5%`). Other strings are unchanged. */
export function parseSweepValue(text: string): number | string | boolean {
  if (text === 'true' || text === 'false') return text === 'true';
  const number = Number(text);
  return Number.isFinite(number) ? number : (parseDuration(text) ?? parseShare(text) ?? text);
}

/**
 * Parses the value of a scenario's field. Only durations become numbers: other values keep their
 * unit, which the field may need.
 */
export function parseFieldValue(path: string, text: string): number | string | boolean {
  const value = parseSweepValue(text);
  const isPlain = typeof value !== 'number' || parseNumber(text) !== undefined;
  return isPlain || (path.endsWith('Ms') && parseDuration(text) !== undefined) ? value : text;
}

/** Numbers with a common unit. */
export interface Quantities {
  /** Such as `ms`, `%`, `%/s` or `/min`. Empty for plain numbers. */
  readonly unit: string;
  readonly numbers: readonly number[];
}

/** Converts values such as `10s`, `5%` or `1%/s` to one unit. Undefined if they have none. */
export function quantitiesOf(values: readonly unknown[]): Quantities | undefined {
  const texts = values.map(String);
  const [period = ''] = texts.flatMap((text) => text.split('/')[1]?.trim() ?? []);
  const periodMs = (text: string): number => parseDuration(text.replace(/^(?=\D)/, '1')) ?? NaN;
  const amounts = texts.map((text) => text.split('/')[0]!);
  const isShare = amounts.some((text) => /[%％]/.test(text));
  const isTime = !isShare && amounts.some((text) => parseNumber(text) === undefined);
  const numbers = texts.map((text, i) => {
    const amount = (isShare ? parseShare : parseDuration)(amounts[i]!) ?? NaN;
    // A rate such as `2/s` counts nodes, so it can't be compared with shares.
    if (isShare && !/[%％]/.test(text) && amount !== 0 && (period || amount > 1)) return NaN;
    const scale = period ? periodMs(period) / periodMs(text.split('/')[1] ?? 's') : 1;
    return Number((amount * scale * (isShare ? 100 : 1)).toPrecision(12));
  });
  const unit = (isShare ? '%' : isTime ? 'ms' : '') + (period && `/${period}`);
  return numbers.every(Number.isFinite) ? { unit, numbers } : undefined;
}
