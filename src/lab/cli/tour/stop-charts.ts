/** One chart for each stop of the tour, which shows its claim and nothing else. */
import type { Language } from '../../../cli/text/language.ts';
import type { Row } from '../../../core/table.ts';
import type { QuorumAttempt } from '../../experiments/quorum.ts';
import type { Chart } from '../charts/chart.ts';
import { labelledLines } from '../charts/labelled-lines.ts';
import { barRows, logRows, phaseRows, type RowValue } from '../charts/row-charts.ts';
import type { ChartTexts } from './chart-texts.ts';
import { loneNodeChart } from './lone-node-chart.ts';
import { quantityText } from './quantities.ts';
import type { StopName } from './stops.ts';

/** The runs of one stop. */
export interface StopData {
  readonly lang: Language;
  readonly results: readonly unknown[];
  /** The values that a setting took. */
  numbersOf(setting: string): number[];
  /** NaN if no matching run has a value. */
  meanOf(measure: string, where: Row): number;
}

type Spec = Chart['spec'];

export const STOP_CHARTS: Record<StopName, (data: StopData, texts: ChartTexts) => Spec> = {
  discovery: (data, { agents, discoveryRounds }) =>
    barRows(
      along(data, 'rounds', 'nodes', (nodes) => agents(nodes.toLocaleString('en'))),
      discoveryRounds,
    ),
  fanout: (data, { fanout, spreadRounds }) =>
    barRows(along(data, 'rounds', 'fanout', fanout), spreadRounds),
  'push-pull': (data, { exchangeMessages, modes, spreadRounds }) =>
    stacked(
      barRows(named(data, 'rounds', 'mode', modes), spreadRounds),
      barRows(named(data, 'exchangeMessages', 'mode', modes), exchangeMessages),
    ),
  faults(data, { faults, spreadRounds }) {
    const cases = data
      .numbersOf('failed')
      .flatMap((failed) => data.numbersOf('loss').map((loss) => ({ failed, loss })));
    return barRows(
      cases.map((where, i) => bar(data, faults[i]!, 'rounds', where)),
      spreadRounds,
    );
  },
  load(data, texts) {
    const lines = Object.entries(texts.designs).map(([design, name]) => ({
      name,
      points: data
        .numbersOf('nodes')
        .map((x) => ({ x, y: data.meanOf('bytesPerNodePerSecond', { design, nodes: x }) })),
    }));
    return labelledLines(lines, { x: texts.nodes, y: texts.traffic });
  },
  timeouts(data, { detection, falseSuspicions, timeout }) {
    const rows = (measure: string): RowValue[] =>
      along(data, measure, 'suspectAfter', (ms) => timeout(quantityText(ms, 'Ms', data.lang)));
    return stacked(
      barRows(scaled(rows('allDeadMs'), 1 / 1000), detection),
      barRows(rows('falseSuspicionsPerNodeHour'), falseSuspicions),
    );
  },
  rumors: (data, { missed, repair }) =>
    barRows(scaled(along(data, 'residue', 'repair', repair), 100), missed),
  sync: syncChart,
  quorum: ({ results }, { lone }) => loneNodeChart(results as QuorumAttempt[][], lone),
  zones: (data, { minutes, syncs, zones, zoneTraffic }) =>
    stacked(
      barRows(named(data, 'bytesBetweenZonesPerSecond', 'zones', zones), zoneTraffic),
      barRows(
        ['firstMinuteSyncs', 'lastMinuteSyncs'].map((measure, i) =>
          bar(data, minutes[i]!, measure, { zones: 'on' }),
        ),
        syncs,
      ),
    ),
  redis: redisChart,
  fabric(data, { blockShares, blockWays: phases, peers }) {
    const rows = data.numbersOf('fanout').flatMap((fanout) => {
      const [push, pull] = [data.meanOf('push', { fanout }), data.meanOf('pull', { fanout })];
      const row = blockShares(fanout, quantityText(push, 'push', data.lang));
      return [
        { row, phase: phases[0]!, from: 0, to: push },
        { row, phase: phases[1]!, from: push, to: push + pull },
      ];
    });
    return phaseRows(rows, { title: peers, phases, end: 100 });
  },
};

/** The same three strategies for more data, and then for more differences. */
function syncChart(data: StopData, { differing, strategies, syncBytes }: ChartTexts): Spec {
  const panels = [
    { differences: 10, facts: 1000 },
    { differences: 10, facts: 10_000 },
    { differences: 100, facts: 10_000 },
  ].map((where) => ({
    title: differing(where.differences, where.facts.toLocaleString('en')),
    rows: Object.entries(strategies).map(([strategy, row]) =>
      bar(data, row, 'bytes', { ...where, strategy }),
    ),
  }));
  return logRows(panels, syncBytes);
}

/** A step that never comes leaves the phase before it running to the end. */
function redisChart(data: StopData, texts: ChartTexts): Spec {
  const phases = texts.redisPhases;
  const steps = data.numbersOf('failedMasters').map((failedMasters) => ({
    row:
      texts.failedMasters(failedMasters) +
      texts.failAfter(quantityText(data.meanOf('failedMs', { failedMasters }), 'Ms', data.lang)),
    starts: ['suspectedMs', 'failedMs', 'replicaKnownMs'].map(
      (measure) => data.meanOf(measure, { failedMasters }) / 1000,
    ),
  }));
  const end = 1.4 * Math.max(1, ...steps.flatMap(({ starts }) => starts.filter(Number.isFinite)));
  const rows = steps.flatMap(({ row, starts }) => {
    const times = [0, ...starts.map((start) => start || end), end];
    return phases.map((phase, i) => ({ row, phase, from: times[i]!, to: times[i + 1]! }));
  });
  return phaseRows(rows, { title: texts.seconds, phases, end });
}

function bar(data: StopData, row: string, measure: string, where: Row): RowValue {
  const value = data.meanOf(measure, where);
  return Number.isNaN(value)
    ? { row, value: null }
    : { row, value, text: quantityText(value, measure, data.lang) };
}

/** A bar for each value of a numeric setting. */
function along(
  data: StopData,
  measure: string,
  setting: string,
  nameOf: (value: number) => string,
): RowValue[] {
  return data.numbersOf(setting).map((one) => bar(data, nameOf(one), measure, { [setting]: one }));
}

/** A bar for each named value of a setting. */
function named(
  data: StopData,
  measure: string,
  setting: string,
  names: Readonly<Record<string, string>>,
): RowValue[] {
  return Object.entries(names).map(([one, row]) => bar(data, row, measure, { [setting]: one }));
}

function scaled(rows: readonly RowValue[], factor: number): RowValue[] {
  return rows.map((row) => ({ ...row, value: row.value && row.value * factor }));
}

function stacked(...vconcat: readonly Spec[]): Spec {
  return { vconcat, spacing: 24 };
}
