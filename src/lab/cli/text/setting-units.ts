/** Shows the values of settings with their units: 1 s and 10 %, instead of 1000 and 0.1. */
import type { Row } from '../../../core/table.ts';
import type { SettingResult } from '../../sweep/sweep-summary.ts';
import type { SimTexts } from './english.ts';

export interface Unit {
  /** The name of the setting, without a unit. */
  readonly title: string;
  /** Converts a value to this unit. */
  readonly factor: number;
  readonly suffix: string;
  /** True if a value, such as Serf, is clear without the title. */
  readonly isSelfExplanatory?: boolean;
}

export type Units = (setting: string) => Unit;

/** A label that ends with the unit of its values, such as `latency (ms)` or `churn rate (%/s)`. */
const WITH_UNIT = /^(.*) \((ms|bit\/s|%|%?\/\w+)\)$/;

export function unitsOf(
  samples: readonly Pick<SettingResult, 'settings'>[],
  texts: SimTexts,
): Units {
  const inThousands = Object.keys(samples[0]?.settings ?? {}).filter((name) =>
    samples.some(({ settings }) => Number(settings[name]) >= 1000),
  );
  return (name) => {
    if (['loss', 'failed'].some((share) => name === share || name === texts.parameters[share]))
      return { title: name, factor: 100, suffix: texts.percent(0).slice(1) };
    const isSelfExplanatory = name === (texts.parameters['design'] ?? 'design');
    const [, title, unit] = WITH_UNIT.exec(name) ?? [];
    if (!title || !unit) return { title: name, factor: 1, suffix: '', isSelfExplanatory };
    const larger = { ms: texts.seconds(''), 'bit/s': ' kbit/s' }[unit];
    if (larger && inThousands.includes(name)) return { title, factor: 0.001, suffix: larger };
    const suffix = unit.replace(/^\w/, ' $&').replace('%', texts.percent(0).slice(1));
    return { title, factor: 1, suffix };
  };
}

export function inUnit(value: number, { factor }: Unit): number {
  return Number((value * factor).toPrecision(12));
}

export function valueText(value: unknown, unit: Unit): string {
  return typeof value === 'number' ? `${inUnit(value, unit)}${unit.suffix}` : String(value);
}

/** `20 nodes, 10 % loss, fanout 3, interval 1 s` */
export function settingsWithUnits(settings: Row, units: Units): string {
  return Object.entries(settings)
    .filter(([, value]) => value !== '-')
    .map(([name, value]) => settingText(value, units(name)))
    .join(', ');
}

/** In English, a count or a share comes before its name. */
function settingText(value: unknown, unit: Unit): string {
  const { suffix, title } = unit;
  const text = valueText(value, unit);
  if (unit.isSelfExplanatory) return text;
  const isAmount = typeof value === 'number' && /^[a-z -]+s$/.test(title) && !suffix.endsWith('s');
  if (!isAmount) return `${title} ${text}`;
  return `${text} ${text === '1' ? title.replace(/(?<=sh)es$|s$/, '') : title}`;
}
