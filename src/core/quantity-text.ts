/** Durations and sizes for people. */

/**
 * Formats a duration: `0.457 ms`, `123 ms`, `2.3 s`, `12.5 s`, `2.8 min`, `15 min`, `3 d`.
 *
 * @param figures the fewest significant figures to keep
 */
export function durationText(ms: number, figures = 2): string {
  const seconds = Math.max(0, ms) / 1000;
  const rounded = (value: number, decimals = 0): number => {
    const wholeDigits = Math.floor(value).toFixed(0).length;
    return Number(value.toFixed(Math.max(decimals, figures - wholeDigits)));
  };
  if (seconds < 0.9995) return `${Number((seconds * 1000).toPrecision(3))} ms`;
  if (seconds < 100) return `${rounded(seconds, 1)} s`;
  if (seconds < 120) return `${Math.floor(seconds)} s`;
  if (seconds < 7200) return `${rounded(seconds / 60)} min`;
  if (seconds < 172_800) return `${rounded(seconds / 3600)} h`;
  return `${rounded(seconds / 86_400)} d`;
}

/** Formats a predicted duration: `29 s`, `12 min`, `2 h 10 min`, `3 d 5 h`. */
export function estimateText(ms: number): string {
  const seconds = Math.ceil(ms / 1000);
  if (seconds < 120) return `${seconds} s`;
  const minutes = Math.round(seconds / 60);
  if (minutes < 60) return `${minutes} min`;
  const hours = Math.floor(minutes / 60);
  if (hours < 48) return `${hours} h ${minutes % 60} min`;
  return `${Math.floor(hours / 24)} d ${hours % 24} h`;
}

/** Formats an age or a period in whole units: `1 s`, `52 s`, `3 min`, `2 d`. */
export function wholeDurationText(ms: number): string {
  return durationText(Math.max(1, Math.round(ms / 1000)) * 1000, 1);
}

/** Formats a duration in seconds, so that log lines can be compared: `0.3 s`, `130.0 s`. */
export function secondsText(ms: number, decimals = 1): string {
  return `${(ms / 1000).toFixed(decimals)} s`;
}

export function chineseDuration(ms: number, figures?: number): string {
  return chineseUnits(durationText(ms, figures));
}

export function chineseUnits(duration: string): string {
  return duration.replaceAll(/[a-z]+/g, (unit) => CHINESE_UNITS[unit] ?? unit);
}

const CHINESE_UNITS: Readonly<Record<string, string>> = {
  ms: '毫秒',
  s: '秒',
  min: '分钟',
  h: '小时',
  d: '天',
};

/**
 * Formats a size: `510 B`, `2.0 kB`, `34 MB`, `1.5 GB`.
 *
 * @param figures the significant figures to keep
 */
export function bytesText(bytes: number, figures = 2): string {
  let size = Number(bytes.toPrecision(figures));
  if (size < 1000) return `${size} B`;
  let unit = -1;
  for (; size >= 1000 && unit < SIZE_UNITS.length - 1; unit++) size /= 1000;
  const decimals = Math.max(0, figures - Math.floor(size).toFixed(0).length);
  return `${size.toFixed(decimals)} ${SIZE_UNITS[unit]}`;
}

const SIZE_UNITS = ['kB', 'MB', 'GB', 'TB'];
