/** The spread of one rumor in synchronous rounds. */
import type { Row } from '../../core/table.ts';
import { RUMOR_MODES, type RumorMode } from '../../systems/rumor/config.ts';
import { STOP_RULES, type StopRuleName } from '../../systems/rumor/stop-rule.ts';
import type { LatencyRange } from '../studies/rumor/latency-simulation.ts';
import { LATENCY_MAX, RUMOR_NODES_MAX, rumorBytes, rumorResult } from '../studies/rumor/rumor.ts';
import { checkOthers, REPAIR_MAX, spreadRumors } from '../studies/rumor/rumor.ts';
import type { RumorMeasure, RumorOptions, RumorResult } from '../studies/rumor/rumor.ts';
import { residueInTheory, roundsInTheory } from '../studies/rumor/theory.ts';
import { bySetting, pick, type Experiment, type Lists } from '../runner/experiment.ts';
import {
  choice,
  checkFailed,
  fanouts,
  LOSS,
  refuse,
  share,
  sizes,
  toggle,
  whole,
} from '../basics/parameter.ts';

export interface RumorSetting {
  readonly mode: RumorMode;
  readonly nodes: number;
  readonly fanout: number;
  readonly loss: number;
  readonly failed?: number;
  readonly stop: StopRuleName;
  readonly k?: number | undefined;
  /** In rounds, such as `0.1..0.5`. */
  readonly latency?: string;
  readonly othersOnly?: boolean;
  readonly repair?: number | undefined;
}

/** `known` is the fraction of informed nodes after each round. */
export type RumorSpread = Record<RumorMeasure, number> & { readonly known: readonly number[] };

/** Measured with a few million nodes. Without latency or a stop rule, whole rounds are drawn. */
const MS_PER_NODE = { withStop: 0.0001, withLatency: 0.002 };
const MS_PER_RUN = 0.05;

/** The formulas are limits for large clusters. Among 10 nodes, they can say 100 % for 63 %. */
const RESIDUE_NODES_MIN = 100;

/** Results name these only if they were set, and in the last columns. */
const OPTIONAL = ['failed', 'othersOnly', 'repair'] as const;

export const rumor: Experiment<RumorSetting, RumorSpread, RumorResult> = {
  parameters: {
    mode: choice('direction', RUMOR_MODES, ['push']),
    nodes: sizes(1, RUMOR_NODES_MAX, [1000]),
    fanout: fanouts(1000, [1]),
    loss: LOSS,
    failed: share('nodes that are down but still get contacted, such as 30%'),
    stop: choice('when a node stops sending', STOP_RULES, ['none']),
    k: whole('parameter of the stop rule', [1, 1000]),
    latency: {
      help: 'random latency in rounds, such as 0.1..0.5',
      placeholder: 'min..max',
      advice: `Expected a range of rounds between 0 and ${LATENCY_MAX}, such as 0.1..0.5.`,
      read: (text) => readLatency(text)?.join('..'),
    },
    othersOnly: toggle('a node never contacts itself'),
    repair: whole('rounds of anti-entropy after the rumor has died out', [0, REPAIR_MAX]),
  },
  runs: 100,
  measures: { rounds: 2, lastTold: 2, residue: 5, messagesPerNode: 3 },
  run(setting) {
    const { result, known } = spreadRumors(optionsOf(setting, setting.seed));
    const { roundsMean: rounds, lastToldMean: lastTold, residueMean: residue } = result;
    return { rounds, lastTold, residue, messagesPerNode: result.messagesPerNodeMean, known };
  },
  cost(setting) {
    const { latency, nodes, stop } = setting;
    const perNode = latency ? MS_PER_NODE.withLatency : stop === 'none' ? 0 : MS_PER_NODE.withStop;
    return {
      ms: MS_PER_RUN + nodes * perNode,
      bytes: rumorBytes(optionsOf(setting)),
      heapBytes: 0,
    };
  },
  complete(setting) {
    checkFailed(setting.nodes, setting.failed);
    checkOthers(setting);
    if (setting.stop === 'none') return { ...setting, k: undefined, repair: undefined };
    if (!hasK(setting.stop)) return { ...setting, k: undefined };
    return setting.k ? setting : refuse(`k: ${setting.stop} needs a value, such as --k 2`);
  },
  warnings: ({ k, repair, stop }) => [
    ...(k && !stop!.some(hasK) ? ['k: ignored, because this stop rule has no parameter'] : []),
    ...(repair && stop!.every((rule) => rule === 'none')
      ? ['repair: ignored, because a rumor without a stop rule misses nobody']
      : []),
  ],
  theory(setting, { messagesPerNode }) {
    const { fanout, loss, mode, nodes, stop } = setting;
    if (setting.failed || setting.repair) return {};
    const hasFormula = stop === 'none' && !isLate(setting);
    return {
      rounds: hasFormula ? roundsInTheory(mode, fanout, nodes, loss) : undefined,
      residue:
        nodes >= RESIDUE_NODES_MIN
          ? residueInTheory(mode, fanout, stop, messagesPerNode, loss)
          : undefined,
    };
  },
  json: ({ given, runs }) =>
    bySetting(runs).map((same) => ({
      ...rumorResult({ ...optionsOf(same[0]!.settings), runs: same.length }, (measure) =>
        Float64Array.from(same, ({ result }) => result[measure]),
      ),
      ...optionalOf(given, same[0]!.settings),
    })),
  csv: ({ given, runs, varied }) =>
    runs.map(({ result: { known: _, ...measures }, seed, settings }) => ({
      ...pick(settings, [...varied, 'mode', 'fanout', 'stop', 'k', 'nodes', 'loss', 'latency']),
      seed,
      ...measures,
      ...optionalOf(given, settings),
    })),
};

/** True if an exchange can take longer than a round. A pull needs two messages. */
export function isLate({ latency = '0', mode }: RumorSetting): boolean {
  return readLatency(latency)![1] >= (mode === 'push' ? 1 : 0.5);
}

function optionalOf(given: Lists<RumorSetting>, setting: RumorSetting): Row {
  return pick(
    setting,
    OPTIONAL.filter((name) => given[name]),
  );
}

function hasK(stop: StopRuleName): boolean {
  return stop !== 'none' && stop !== 'infect-and-die';
}

function optionsOf(setting: RumorSetting, seed = 0): RumorOptions {
  const { failed, fanout, k, latency = '', loss, mode, nodes, othersOnly, repair, stop } = setting;
  return {
    mode,
    fanout,
    stop,
    k,
    nodes,
    loss,
    failed,
    latency: readLatency(latency),
    othersOnly,
    repair,
    runs: 1,
    seed,
  };
}

/** Reads `0.1..0.5`, or one number for a constant latency. */
function readLatency(text: string): LatencyRange | undefined {
  const [min = NaN, max = min, ...more] = text.split('..').map((part) => Number(part || NaN));
  return more.length === 0 && min >= 0 && min <= max && max <= LATENCY_MAX ? [min, max] : undefined;
}
