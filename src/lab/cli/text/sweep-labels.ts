/** Gives the parameters of a sweep readable names, and values that charts can order and space. */
import type { Language } from '../../../cli/text/language.ts';
import { isFieldPath } from '../../sweep/field-path.ts';
import type { SweepParameter, SweepRun, SweepValue } from '../../sweep/sweep-plan.ts';
import { quantitiesOf } from '../../sweep/sweep-value.ts';
import { SIM_TEXTS } from './texts.ts';

type Setting = Pick<SweepRun, 'settings'>;

/** Fields whose names say little without their file. */
const WORDS: Readonly<Record<Language, Readonly<Record<string, string>>>> = {
  en: { atMs: 'time', forMs: 'length', share: 'share', untilMs: 'run length' },
  zh: { atMs: '时刻', forMs: '时长', share: '比例', untilMs: '运行时长', rate: '速率' },
};
const BANDWIDTH: Readonly<Record<Language, string>> = { en: 'bandwidth', zh: '带宽' };

export interface ShownParameter {
  readonly name: string;
  /** Such as `partition length`. */
  readonly title: string;
  /** The title with its unit, as `unitsOf` reads it. */
  readonly label: string;
  /** What is shown for each value, from the lowest number up. */
  readonly shown: ReadonlyMap<SweepValue, SweepValue>;
}

export function shownParameters(all: readonly SweepParameter[], lang: Language): ShownParameter[] {
  const titles = all.map((parameter) => titleOf(parameter, lang));
  return all.map(({ name, values }, i) => {
    const isPath = name.split('+').every(isFieldPath);
    const quantities = isPath ? quantitiesOf(values) : undefined;
    const pairs = values.map((value, j) => [value, quantities?.numbers[j] ?? value] as const);
    if (pairs.every(([, value]) => typeof value === 'number')) pairs.sort((a, b) => +a[1] - +b[1]);
    const shown = new Map(pairs);
    if (!isPath)
      return { name, title: name, label: SIM_TEXTS[lang].parameters[name] ?? name, shown };
    const title = titles.some((other, j) => j !== i && other === titles[i]) ? name : titles[i]!;
    const unit = quantities && (quantities.unit || unitOf(name));
    return { name, title, label: unit ? `${title} (${unit})` : title, shown };
  });
}

/** Returns the rows with the labels and numbers of their settings, ordered by those. */
export function withLabels<T extends Setting>(
  rows: readonly T[],
  parameters: readonly ShownParameter[],
): T[] {
  const ranks = parameters.map(({ shown }) => new Map([...shown.keys()].map((key, i) => [key, i])));
  const order = (a: T, b: T): number =>
    parameters.reduce(
      (sign, { name }, i) =>
        sign || ranks[i]!.get(a.settings[name]!)! - ranks[i]!.get(b.settings[name]!)!,
      0,
    );
  return rows.toSorted(order).map((row) => ({
    ...row,
    settings: Object.fromEntries(
      parameters.map(({ label, name, shown }) => [label, shown.get(row.settings[name]!)!]),
    ),
  }));
}

function titleOf({ entry, name, values }: SweepParameter, lang: Language): string {
  if (name.includes('+')) return name;
  if (name === 'cpu') return SIM_TEXTS[lang].parameters[name]!;
  const path = name.split('.');
  const field = path.at(-1) === 'node' && quantitiesOf(values) ? 'share' : path.at(-1)!;
  if (field === 'bitsPerSecond') return BANDWIDTH[lang];
  const place = entry === undefined ? path.slice(0, -1) : [entry, ...path.slice(2, -1)];
  const word = Object.hasOwn(WORDS[lang], field) ? WORDS[lang][field]! : field.replace(/Ms$/, '');
  return [...new Set([...place.filter((part) => !/^(network|config)$/.test(part)), word])].join(
    ' ',
  );
}

function unitOf(path: string): string {
  if (path.endsWith('bitsPerSecond')) return 'bit/s';
  return /(Ms|\.ms|\.latency)$/.test(path) ? 'ms' : '';
}
