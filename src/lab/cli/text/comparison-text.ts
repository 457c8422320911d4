import { middleOf, OBSERVED_MS, PARTITION_MS } from '../../sweep/compare-systems.ts';
import { fastest, lacksUnreachable, medianOf, perMinute } from '../../sweep/system-results.ts';
import { systemSamples, unfinishedRuns } from '../../sweep/system-results.ts';
import type { Sample, SystemSamples } from '../../sweep/system-results.ts';
import type { Row } from '../../../core/table.ts';
import type { SweepResults } from '../../sweep/sweep-results.ts';
import { padEnd, widthOf, wrap } from '../../../cli/text/width.ts';
import type { SimTexts } from './english.ts';
import { alignedTable, sentences, wrapped } from './results.ts';
import { roundedBytes, COUNT, medianText, rangeText, SECONDS, type Unit } from './sample-text.ts';

type Column = keyof SimTexts['comparison']['meanings'];

/** The result, then medians and ranges for each protocol, and what the columns mean. */
export function comparisonText(results: SweepResults, texts: SimTexts): string {
  const { columns, formed, head, models, ranges, realRedis, realSerf, size } = texts.comparison;
  const sizes = sizesOf(results);
  const systems = systemSamples(results);
  const runs = seedCount(results);
  const rowOf = (system: SystemSamples, textOf: typeof medianText): Row => ({
    [columns.design]: system.design,
    ...Object.fromEntries(
      cellsOf(system).map(([column, sample, unit]) => [columns[column], textOf(sample, unit)]),
    ),
  });
  const medians = systems.map((system): Row => ({
    ...rowOf(system, medianText),
    ...Object.fromEntries(sizes.map((nodes, i) => [size(nodes), roundedBytes(system.bytes[i]!)])),
  }));
  const spreads = systems.map((system) => rowOf(system, rangeText));
  const starts = systems.map(
    ({ design, startMs }) => `${design} ${medianText(startMs, SECONDS) ?? '-'}`,
  );
  const ifShown = (design: string, note: string): string =>
    designsOf(systems).includes(texts.system(design)) ? note : '';
  const missing = results.head.runs - results.rows.length;
  return [
    wrapped(detectionText(results, texts)),
    wrapped(head(middleOf(sizes), runs)),
    alignedTable(medians),
    ...(runs > 1 ? [wrapped(ranges), alignedTable(spreads)] : []),
    legendText(medians, texts),
    wrapped(formed(starts)),
    wrapped(
      sentences([
        ...comparisonNotes(results, texts),
        ...(missing > 0 ? [texts.sweep.missing(missing, results.head.runs)] : []),
      ]),
    ),
    wrapped(sentences([models, ifShown('serf', realSerf), ifShown('redis-cluster', realRedis)])),
  ]
    .filter((part) => part !== '')
    .join('\n');
}

/** The two failures, by their situation and their measure. */
const FAILURES = { 'power-off': 'powerOffUnusedMs', crash: 'crashUnusedMs' } as const;

/** Says who detects a failure soonest, without ranking protocols within the noise. */
export function comparisonAnswer(
  results: SweepResults,
  texts: SimTexts,
  situations: readonly (keyof typeof FAILURES)[] = ['power-off'],
): string {
  const isAnecdote = seedCount(results) === 1 && systemSamples(results).length > 1;
  const answers = sentences(situations.map((one) => detectionAnswer(results, texts, one)));
  return answers && sentences([answers, isAnecdote ? texts.comparison.answer.oneRun : '']);
}

function detectionAnswer(
  results: SweepResults,
  texts: SimTexts,
  situation: keyof typeof FAILURES,
): string {
  const { ahead, alone, failures, leaders, none, once, unclear } = texts.comparison.answer;
  const [failure, key] = [failures[situation], FAILURES[situation]];
  const systems = systemSamples(results).filter((system) => system[key].values.length > 0);
  if (systems.length === 0) return '';
  if (systems.every((system) => medianOf(system[key]) === null))
    return none(failure, OBSERVED_MS[situation] / 1000);
  const rank = (system: SystemSamples): number => medianOf(system[key]) ?? Number.MAX_VALUE;
  const endsOf = (
    some: readonly SystemSamples[],
  ): (readonly [design: string, seconds: string])[] => {
    const ranked = some.toSorted((a, b) => rank(a) - rank(b));
    return [ranked[0]!, ranked.at(-1)!].map((one) => [one.design, medianText(one[key], SECONDS)!]);
  };
  const span = (some: readonly SystemSamples[]): string =>
    [...new Set(endsOf(some).map(([, seconds]) => seconds))].join(texts.comparison.to);
  if (systems.length === 1) return alone(failure, systems[0]!.design, span(systems));
  if (seedCount(results) === 1) return once(failure, endsOf(systems));
  const first = fastest(systems, key);
  const others = systems.filter((system) => !first.includes(system));
  if (others.length > 0)
    return leaders(failure, designsOf(first), span(first), designsOf(others), span(others));
  const best = systems.find((one) =>
    systems.every((other) => other === one || one[key].values.at(-1)! < other[key].values[0]!),
  );
  return sentences([
    unclear(failure, span(systems), seedCount(results)),
    best ? ahead(best.design) : '',
  ]);
}

/** Protocols rank differently for the two failures, so either answer alone would mislead. */
function detectionText(results: SweepResults, texts: SimTexts): string {
  return comparisonAnswer(results, texts, ['power-off', 'crash']);
}

/** The answer, with the protocols that miss a failure and the range of the traffic. */
export function comparisonSummary(results: SweepResults, texts: SimTexts): string {
  const { undetected, bytes } = texts.comparison.summary;
  const systems = systemSamples(results);
  const traffic = systems.flatMap((system) => roundedBytes(system.bytes.at(-1)!) ?? []);
  const ends = new Set([Math.min(...traffic), Math.max(...traffic)]);
  return sentences([
    detectionText(results, texts),
    ...systems
      .filter(({ powerOffUnusedMs }) => medianOf(powerOffUnusedMs) === null)
      .map(({ design }) => undetected(design)),
    traffic.length > 0 ? bytes([...ends].join(texts.comparison.to), sizesOf(results).at(-1)!) : '',
  ]);
}

/** What the medians don't show: rates, stopped nodes and unfinished runs. */
export function comparisonNotes(results: SweepResults, texts: SimTexts): string[] {
  const { aborted, columns, oldAkka, rate, resolver, stopped, unfinished } = texts.comparison;
  const failures = results.rows.filter(({ violatedCheck }) => violatedCheck === 'failure').length;
  const notes = systemSamples(results).flatMap((system) => {
    const { design, falseDeaths } = system;
    const deaths = medianOf(falseDeaths);
    const hasResolver = design === texts.system('akka') && medianOf(system.powerOffMs);
    return [
      hasResolver ? resolver(medianText(system.powerOffMs, SECONDS)!) : '',
      deaths ? rate(design, Number(perMinute(deaths, falseDeaths).toPrecision(2))) : '',
      stoppedNodesOf(system) > 0 ? stopped(design, stoppedNodesOf(system)) : '',
      ...cellsOf(system).map(([column, sample]) => {
        const count = unfinishedRuns(sample);
        return count > 0 ? unfinished(design, columns[column], count, sample.values.length) : '';
      }),
    ];
  });
  const old = results.rows.some(lacksUnreachable) ? oldAkka : '';
  return [old, ...notes, failures > 0 ? aborted(failures) : ''].filter((note) => note !== '');
}

/** Empty if nodes have stopped, because they don't return. */
export function mergedSample(system: SystemSamples): Sample {
  const { healedMs } = system;
  return stoppedNodesOf(system) > 0 ? { ...healedMs, values: new Float64Array() } : healedMs;
}

export function stoppedNodesOf({ stoppedNodes }: SystemSamples): number {
  return medianOf(stoppedNodes) ?? 0;
}

export function sizesOf({ head }: SweepResults): readonly number[] {
  return head.parameters[1]!.values as readonly number[];
}

export function seedCount({ rows }: SweepResults): number {
  return new Set(rows.map(({ seed }) => seed)).size;
}

function designsOf(systems: readonly SystemSamples[]): string[] {
  return systems.map(({ design }) => design);
}

function cellsOf(system: SystemSamples): (readonly [Column, Sample, Unit])[] {
  return [
    ['crash', system.crashUnusedMs, SECONDS],
    ['power', system.powerOffUnusedMs, SECONDS],
    ['join', system.joinMs, SECONDS],
    ['deaths', system.falseDeaths, COUNT],
    ['split', system.separatedMs, SECONDS],
    ['merged', mergedSample(system), SECONDS],
  ];
}

const OBSERVED_MS_BY_COLUMN: Readonly<Record<Column, number>> = {
  crash: OBSERVED_MS.crash,
  power: OBSERVED_MS['power-off'],
  join: OBSERVED_MS.join,
  deaths: OBSERVED_MS.overload,
  split: PARTITION_MS,
  merged: PARTITION_MS,
};

function legendText(rows: readonly Row[], { comparison }: SimTexts): string {
  const { columns, meanings, observed, traffic, unmeasured } = comparison;
  const entries = [
    ...(Object.keys(meanings) as Column[]).map((column) => [
      columns[column],
      meanings[column] + observed(OBSERVED_MS_BY_COLUMN[column] / 1000),
    ]),
    ['n', traffic],
    ...(rows.some((row) => Object.values(row).includes(null)) ? [['-', unmeasured]] : []),
  ] as [string, string][];
  const width = Math.max(...entries.map(([name]) => widthOf(name))) + 2;
  return entries
    .flatMap(([name, text]) =>
      wrap(text, COLUMNS - width).map(
        (line, i) => `${padEnd(i === 0 ? name : '', width)}${line}\n`,
      ),
    )
    .join('');
}

const COLUMNS = 78;
