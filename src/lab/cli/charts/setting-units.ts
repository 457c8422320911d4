/** Shows the values of settings with their units: 1 s and 10 %, instead of 1000 and 0.1. */
import type { Parameter } from '../../runner/parameter.ts';
import type { SettingResult } from '../../sweep/sweep-summary.ts';
import type { SimTexts } from '../text/english.ts';

export interface Unit {
  /** The name of the setting, without a unit. */
  readonly title: string;
  /** Converts a value to this unit. */
  readonly factor: number;
  readonly suffix: string;
}

export type Units = (setting: string) => Unit;

/** The names of the parameters whose values are milliseconds. */
export function timesOf(parameters: Readonly<Record<string, Parameter>>): string[] {
  return Object.keys(parameters).filter((name) => parameters[name]!.placeholder === 'time');
}

/** @param times the settings whose values are milliseconds */
export function unitsOf(
  samples: readonly SettingResult[],
  times: readonly string[],
  texts: SimTexts,
): Units {
  const inSeconds = times.filter((name) =>
    samples.some(({ settings }) => Number(settings[name]) >= 1000),
  );
  return (name) => {
    if (name === texts.columns.loss || name === 'loss')
      return { title: name, factor: 100, suffix: texts.percent(0).slice(1) };
    if (!times.includes(name)) return { title: name, factor: 1, suffix: '' };
    const title = name.replace(/(,| ) ?\(?ms\)?$/, '');
    return inSeconds.includes(name)
      ? { title, factor: 0.001, suffix: texts.seconds('') }
      : { title, factor: 1, suffix: ' ms' };
  };
}

export function inUnit(value: number, { factor }: Unit): number {
  return Number((value * factor).toPrecision(12));
}

export function valueText(value: unknown, unit: Unit): string {
  return typeof value === 'number' ? `${inUnit(value, unit)}${unit.suffix}` : String(value);
}
