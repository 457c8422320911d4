/** Durations, counts and percentages for people. */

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

/** `1 member`, `2 members`. */
export function counted(count: number, singular: string): string {
  return `${count} ${singular}${count === 1 ? '' : 's'}`;
}

export function percentText(fraction: number): string {
  return `${Number((fraction * 100).toFixed(2))} %`;
}
