/**
 * Rounds until every node knows every other, by simulating each packet or with a bitset model. A
 * user's file can set another goal with `done`, or have one write spread.
 */
import { ln } from '../../core/index.ts';
import type { Row } from '../../core/table.ts';
import { TOPOLOGIES } from '../../sim/scenario/topology.ts';
import { converge as simulate, estimateConverge } from '../studies/membership/converge.ts';
import type { ConvergeResult } from '../studies/membership/converge.ts';
import { ROUNDS_MAX } from '../studies/membership/converge-rounds.ts';
import { dependsOnLatency } from '../studies/membership/model-range.ts';
import { GOALS, isOwnGoal, type Goal } from '../own/goal.ts';
import { plainTimeline } from '../own/own-scenarios.ts';
import { bySetting, pick, type Experiment, type ExperimentHost } from '../runner/experiment.ts';
import type { Ending, Lists, Results, Run } from '../runner/experiment.ts';
import {
  checkFailed,
  choice,
  LOSS,
  NODES_MAX,
  refuse,
  share,
  sizes,
  toggle,
  whole,
} from '../basics/parameter.ts';
import { CPU } from '../runner/common-settings.ts';
import { convergeCost, modelCost, type RunCost } from '../runner/run-cost.ts';
import { mean } from '../basics/statistics.ts';
import { checkSetting, DESIGN, designConfig, heartbeatTimes } from '../runner/common-settings.ts';
import { ignoredSettings, isOwn, optionNames, TIMES, TUNING } from '../runner/common-settings.ts';
import { checkLimit, LATENCY, latencyOf, limitMsOf } from '../runner/common-settings.ts';
import { MAX_ROUNDS, roundMsOf, UNTIL } from '../runner/common-settings.ts';
import type { CommonSetting, LimitSetting } from '../runner/common-settings.ts';

export interface ConvergeSetting extends CommonSetting, LimitSetting {
  readonly classic?: boolean;
  readonly engine: 'auto' | 'packets' | 'model';
  readonly nodes: number;
  readonly loss: number;
  readonly failed?: number;
  readonly peers?: number;
  readonly topology?: (typeof TOPOLOGIES)[number] | undefined;
  readonly goal?: Goal | undefined;
}

export interface ConvergeRow extends ConvergeResult {
  readonly peers: number | null;
  /** Length of a round. */
  readonly intervalMs: number;
  readonly engine: 'packets' | 'model';
  /** True if the model can't tell the outcome, because the protocol could drop live members. */
  readonly couldTimeOut: boolean;
}

/** Null if no time has passed. */
type Rates = Record<'messagesPerNodePerSecond' | 'bytesPerNodePerSecond', number | null>;

type JsonRow = ConvergeRow & Rates & { readonly finished: boolean; readonly isLowerBound: boolean };
type ConvergeResults = Results<ConvergeSetting, ConvergeRow>;

/** Above this size, a run with packets takes too long for an interactive answer. */
export const AUTO_PACKETS_MAX = 2000;
/** The model needs one bit for each pair of nodes: 1.25 GB. */
const MODEL_NODES_MAX = 100_000;
/** From this size on, one random peer per node connects fewer than one network in five. */
const ISLANDS_NODES_MIN = 500;
/** The formula is asymptotic. In smaller clusters, the rounds grow up to twice as fast. */
const THEORY_NODES_MIN = 100;

/**
 * Default time limit of `done` on a sparse topology, where news diffuses instead of doubling.
 * Push-sum needs about 700 rounds on a grid of 256 nodes, and 1,200 on a ring of 64.
 */
export const SPARSE_ROUNDS_MAX = 5000;
/** Their columns are last, because programs may read the others by position. */
const LATER_SETTINGS = ['topology', 'goal', 'latency', 'until', 'maxRounds', 'failed', 'cpu'];

const FANOUT = 3;
const SMALL_TABLE = { nodes: [5, 10, 20, 50, 100], fanout: [2, 3, 5] };
const OVERVIEW = {
  nodes: [...SMALL_TABLE.nodes, 200, 500, 1000],
  fanout: [1, 2, 3, 5],
  loss: [0, 0.1, 0.3],
  runs: 10,
};
const BOTH_MODES = ['push', 'push-pull'] as const;

export const converge: Experiment<ConvergeSetting, ConvergeRow, JsonRow> = {
  parameters: {
    classic: toggle('the classic experiment: agents push heartbeat tables'),
    design: DESIGN,
    mode: TUNING.mode,
    goal: choice('what to wait for (default: depends on your file)', GOALS),
    topology: choice('sets node.peers in your own protocol; a file of edges, or', TOPOLOGIES),
    loss: LOSS,
    failed: share('nodes that lose power after 500ms, such as 30%; never the seed'),
    latency: LATENCY,
    cpu: CPU,
    nodes: sizes(1, MODEL_NODES_MAX, [100]),
    fanout: TUNING.fanout,
    peers: whole('start with this many random peers instead of one seed node', [1, 64]),
    ...TIMES,
    until: UNTIL,
    maxRounds: MAX_ROUNDS,
    engine: choice('simulation engine', ['auto', 'packets', 'model'], ['auto']),
  },
  runs: 5,
  measures: {
    rounds: 1,
    timeMs: 0,
    messagesPerNode: 1,
    bytesPerNode: 0,
    cpuMsPerNode: 1,
    messagesPerNodePerSecond: 1,
    bytesPerNodePerSecond: 0,
  },
  run,
  ending(result) {
    const observedMs = observedMsOf(result);
    return {
      ...(observedMs !== undefined && { observedMs }),
      finished: result.converged,
      ...(result.couldTimeOut && { isCutShort: true }),
    };
  },
  samples: (result) => [{ ...result, ...ratesOf(result) }],
  cost,
  defaults,
  complete,
  warnings: (lists) => [
    ...ignoredSettings(lists),
    ...(lists.nodes === OVERVIEW.nodes && lists.mode!.some((mode) => mode !== 'push')
      ? ['engine: the model can halve the rounds of pull and push-pull: use --engine packets']
      : []),
    ...(lists.topology && !lists.design!.every(isOwn)
      ? ['topology: only applies to custom protocols']
      : []),
    ...(lists.peers?.includes(1) && lists.nodes!.some((nodes) => nodes >= ISLANDS_NODES_MIN)
      ? ['peers: with only 1, most large networks split into islands that never converge: use 2']
      : []),
  ],
  theory: ({ cpu, design, failed, fanout, loss, mode, nodes }) =>
    design === 'heartbeat' &&
    mode === 'push' &&
    loss === 0 &&
    !failed &&
    !cpu &&
    nodes >= THEORY_NODES_MIN
      ? {
          rounds: {
            value: (2 * ln(nodes)) / fanout!,
            formula: '2 ln n / fanout',
            isUpToConstant: true,
          },
        }
      : {},
  json: rowsOf,
  csv: (results) =>
    results.given.classic?.[0]
      ? classicRows(results)
      : rowsOf(results).map((row) => {
          const seconds = row.timeMs && Math.round(row.timeMs) / 1000;
          const keys = Object.keys(row);
          return { ...pick(row, keys.slice(0, keys.indexOf('peers'))), seconds, ...row };
        }),
};

function defaults(given: Lists<ConvergeSetting>): Lists<ConvergeSetting> & { runs?: number } {
  const { classic, design = DESIGN.defaults!, engine, loss: _, mode = [], ...others } = given;
  for (const name of ['goal', 'topology'] as const)
    if (given[name] && !design.some(isOwn))
      refuse(`${name}: requires a custom protocol: add --design ./agent.mjs`);
  if (classic?.[0]) return { ...SMALL_TABLE, peers: [2], ...given };
  if (design.some(isOwn)) return { nodes: SMALL_TABLE.nodes, ...given };
  const isPlain = design.join() === 'heartbeat' && mode.length < 2 && !engine?.includes('packets');
  // Only the model is fast enough for the large table.
  if (isPlain && Object.keys(others).length === 0 && engine)
    return { ...OVERVIEW, mode: BOTH_MODES, ...given, engine: ['model'] };
  const lists = (given.nodes ?? given.fanout) ? given : { ...SMALL_TABLE, ...given };
  const isTable = [lists.nodes, lists.fanout, mode].some((list = []) => list.length > 1);
  return {
    ...(design.includes('heartbeat') && { mode: BOTH_MODES }),
    ...lists,
    runs: isTable ? 5 : 1,
  };
}

function complete(setting: ConvergeSetting): ConvergeSetting {
  const {
    classic,
    design,
    nodes,
    fanout = FANOUT,
    mode = classic ? 'push' : 'push-pull',
  } = setting;
  checkLimit(setting);
  checkFailed(nodes, setting.failed);
  const hasModel = design === 'heartbeat';
  const unmodelled = (['latency', 'failed', 'cpu'] as const).find(
    (name) => setting[name] !== undefined,
  );
  const auto = hasModel && !unmodelled && nodes > AUTO_PACKETS_MAX ? 'model' : 'packets';
  const engine = setting.engine === 'auto' ? auto : setting.engine;
  if (setting.failed && isOwn(design)) refuse('failed: only applies to built-in protocols');
  if (classic && !hasModel && !isOwn(design))
    refuse('classic: always uses the heartbeat design, so omit --design');
  if (engine === 'model' && !hasModel)
    refuse('engine: the model engine only supports the heartbeat design');
  if (unmodelled && (engine === 'model' || (hasModel && nodes > NODES_MAX)))
    refuse(
      `${unmodelled}: not supported by the model engine: ` +
        `use --engine packets (up to ${NODES_MAX} nodes)`,
    );
  if (engine === 'packets' && nodes > NODES_MAX && !(isOwn(design) && isOwnGoal(setting.goal)))
    refuse(`nodes: for more than ${NODES_MAX}, use --design heartbeat --engine model`);
  return checkSetting({
    ...setting,
    ...(!isOwn(design) && {
      mode,
      goal: undefined,
      topology: undefined,
      ...('fanout' in optionNames(design) && { fanout }),
    }),
    engine,
  });
}

function run(setting: ConvergeSetting & { seed: number }, { own }: ExperimentHost): ConvergeRow {
  const { design, fanout = FANOUT, mode, peers = null } = setting;
  const intervalMs = roundMsOf(setting, own);
  const untilMs = limitMsOf(setting, intervalMs);
  if (setting.engine === 'model') {
    const {
      couldTimeOut,
      isLowerBound: _,
      observedMs,
      ...result
    } = estimateConverge(
      { ...setting, fanout, mode: mode!, intervalMs, untilMs },
      heartbeatTimes(setting),
    );
    return { ...result, peers, intervalMs, engine: 'model', couldTimeOut, observedMs };
  }
  const options = { ...setting, fanout, latency: latencyOf(setting), untilMs };
  const config = designConfig(setting);
  // `heartbeat` also sets the time limit of the run.
  const heartbeat = setting.interval === undefined ? {} : { gossipIntervalMs: intervalMs };
  const { observedMs, ...result } = isOwnGoal(setting.goal)
    ? own!.convergeUntilDone(
        {
          ...options,
          faults: plainTimeline(own!, {}),
          untilMs: untilMs ?? doneRoundsMax(setting) * intervalMs,
        },
        config,
      )
    : isOwn(design)
      ? own!.converge(options, config)
      : simulate({ ...options, heartbeat, tuning: { [design]: config } });
  return { ...result, peers, intervalMs, engine: 'packets', couldTimeOut: false, observedMs };
}

/** A short limit on a full mesh keeps a `done` that never returns true from taking minutes. */
function doneRoundsMax({ peers, topology = 'full' }: ConvergeSetting): number {
  return topology === 'full' && peers === undefined ? ROUNDS_MAX : SPARSE_ROUNDS_MAX;
}

function cost(setting: ConvergeSetting): RunCost {
  if (!isOwnGoal(setting.goal))
    return (setting.engine === 'model' ? modelCost : convergeCost)(setting);
  // Without member lists, the cost is linear. The number of rounds is a guess, based on averaging.
  const { maxRounds = doneRoundsMax(setting), nodes, topology = 'full' } = setting;
  const rounds = Math.min(maxRounds, topology === 'full' ? 30 : 2 * nodes);
  return { ms: nodes * rounds * MS_PER_NODE_ROUND, bytes: nodes * BYTES_PER_NODE };
}

/** Measured with average.mjs. */
const MS_PER_NODE_ROUND = 0.008;
const BYTES_PER_NODE = 5000;

/** Release 0.5 didn't record it, so it is unknown for the unfinished runs in its files. */
function observedMsOf({ observedMs, timeMs }: Partial<ConvergeRow>): number | undefined {
  return observedMs ?? timeMs ?? undefined;
}

function ratesOf(result: ConvergeRow): Rates {
  const seconds = (observedMsOf(result) ?? 0) / 1000;
  const rate = (total: number): number | null => (seconds > 0 ? total / seconds : null);
  return {
    messagesPerNodePerSecond: rate(result.messagesPerNode),
    bytesPerNodePerSecond: rate(result.bytesPerNode),
  };
}

/** True if the model estimated the rounds, and the protocol can need many more. */
export function isLowerBound(result: ConvergeRow): boolean {
  return result.engine === 'model' && dependsOnLatency(result);
}

function rowsOf({ given, runs, varied }: ConvergeResults): JsonRow[] {
  const times = varied.filter((name) => name in TIMES);
  const later = LATER_SETTINGS.filter((name) => name in given);
  return runs.map(({ result, settings }) => {
    const {
      finished: _,
      isCutShort: __,
      observedMs: ___,
      ...released
    } = result as JsonRow & Ending;
    const ending = { observedMs: observedMsOf(result) ?? null, finished: result.converged };
    const added = { ...ending, ...ratesOf(result), ...pick(settings, later) };
    const row = { ...released, ...pick(settings, times), ...added };
    return { ...row, isLowerBound: isLowerBound(result) } as JsonRow;
  });
}

/** One row per setting, with the column names that introductions to gossip use. */
export function classicRows({ given, runs, varied }: ConvergeResults): Row[] {
  const hasEngine = given.engine ?? runs.some(({ result }) => result.engine === 'model');
  const more = varied.filter((name) => name !== 'nodes' && name !== 'fanout');
  const rowOf = (same: readonly Run<ConvergeSetting, ConvergeRow>[]): Row => {
    const results = same.map(({ result }) => result);
    const done = results.filter(({ converged }) => converged);
    const meanOf = (key: 'rounds' | 'timeMs'): number => mean(done.map((one) => one[key]!));
    const { engine, fanout, nodes } = results[0]!;
    return {
      num_agents: nodes,
      gossip_fanout: fanout,
      converged_rounds: done.length > 0 ? meanOf('rounds').toFixed(1) : null,
      converged_time_s: done.length > 0 ? (meanOf('timeMs') / 1000).toFixed(2) : null,
      max_rounds_reached: String(done.length < results.length),
      ...pick(same[0]!.settings, more),
      ...(hasEngine && { engine, could_time_out: results.some((one) => one.couldTimeOut) }),
    };
  };
  return bySetting(runs).map(rowOf);
}
