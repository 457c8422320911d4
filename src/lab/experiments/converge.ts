/** Rounds until every node knows every other, by simulating each packet or with a bitset model. */
import { ln } from '../../core/index.ts';
import type { Row } from '../../core/table.ts';
import type { HeartbeatMode } from '../../systems/heartbeat/config.ts';
import { converge as simulate, estimateConverge } from '../membership/converge.ts';
import type { ConvergeResult } from '../membership/converge.ts';
import { bySetting, pick, type Experiment, type ExperimentHost } from '../runner/experiment.ts';
import type { Lists, Results, Run } from '../runner/experiment.ts';
import { choice, LOSS, NODES_MAX, refuse, sizes, toggle, whole } from '../runner/parameter.ts';
import { convergeCost, modelCost } from '../runner/run-cost.ts';
import { mean } from '../statistics.ts';
import { checkSetting, DESIGN, designConfig, heartbeatTimes } from '../systems/common-settings.ts';
import { ignoredSettings, isOwn, optionNames, TIMES, TUNING } from '../systems/common-settings.ts';
import type { CommonSetting } from '../systems/common-settings.ts';
import { DESIGN_OPTIONS } from '../systems/design-options.ts';

export interface ConvergeSetting extends CommonSetting {
  readonly classic?: boolean;
  readonly engine: 'auto' | 'packets' | 'model';
  readonly nodes: number;
  readonly loss: number;
  readonly peers?: number;
}

export interface ConvergeRow extends ConvergeResult {
  readonly peers: number | null;
  /** Length of a round. */
  readonly intervalMs: number;
  readonly engine: 'packets' | 'model';
  /** True if the model, which ignores timeouts, ran long enough for one to fire. */
  readonly couldTimeOut: boolean;
}

type ConvergeResults = Results<ConvergeSetting, ConvergeRow>;

/** Above this size, a run with packets takes too long for an interactive answer. */
export const AUTO_PACKETS_MAX = 2000;
/** The model needs one bit for each pair of nodes: 1.25 GB. */
const MODEL_NODES_MAX = 100_000;
/** From this size on, one random peer per node connects fewer than one network in five. */
const ISLANDS_NODES_MIN = 500;

const FANOUT = 3;
const SMALL_TABLE = { nodes: [5, 10, 20, 50, 100], fanout: [2, 3, 5] };
const OVERVIEW = {
  nodes: [...SMALL_TABLE.nodes, 200, 500, 1000],
  fanout: [1, 2, 3, 5],
  loss: [0, 0.1, 0.3],
  runs: 10,
};
const BOTH_MODES = ['push', 'push-pull'] as const;

export const converge: Experiment<ConvergeSetting, ConvergeRow> = {
  parameters: {
    classic: toggle('the classic experiment: agents push heartbeat tables'),
    design: DESIGN,
    mode: TUNING.mode,
    loss: LOSS,
    nodes: sizes(1, MODEL_NODES_MAX, [100]),
    fanout: TUNING.fanout,
    peers: whole('start with this many random peers instead of one seed node', [1, 64]),
    ...TIMES,
    engine: choice('how to simulate', ['auto', 'packets', 'model'], ['auto']),
  },
  runs: 5,
  measures: { rounds: 1, timeMs: 0, messagesPerNode: 1, bytesPerNode: 0 },
  run,
  cost: (setting) => (setting.engine === 'model' ? modelCost : convergeCost)(setting),
  defaults,
  complete,
  warnings: (lists) => [
    ...ignoredSettings(lists),
    ...(lists.peers?.includes(1) && lists.nodes!.some((nodes) => nodes >= ISLANDS_NODES_MIN)
      ? ['peers: with only 1, most large networks split into islands that never converge: use 2']
      : []),
  ],
  theory: ({ design, fanout, loss, mode, nodes }) =>
    design === 'heartbeat' && mode === 'push' && loss === 0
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

function defaults(
  given: Lists<ConvergeSetting>,
  isShown: boolean,
): Lists<ConvergeSetting> & { runs?: number } {
  const { classic, design = DESIGN.defaults!, engine, loss: _, mode = [], ...others } = given;
  if (classic?.[0]) return { ...SMALL_TABLE, peers: [2], ...given };
  if (design.some(isOwn)) return { nodes: SMALL_TABLE.nodes, ...given };
  const isPlain = design.join() === 'heartbeat' && mode.length < 2 && !engine?.includes('packets');
  if (isPlain && Object.keys(others).length === 0)
    return { ...OVERVIEW, mode: BOTH_MODES, ...given, engine: ['model'] };
  const lists = (given.nodes ?? given.fanout) ? given : { ...SMALL_TABLE, ...given };
  const isTable = [lists.nodes, lists.fanout, mode].some((list = []) => list.length > 1);
  // People see both modes. Programs rely on the one that the first release chose.
  const modes: readonly HeartbeatMode[] = isShown ? BOTH_MODES : [isTable ? 'push' : 'push-pull'];
  return { ...(design.includes('heartbeat') && { mode: modes }), ...lists, runs: isTable ? 5 : 1 };
}

function complete(setting: ConvergeSetting): ConvergeSetting {
  const {
    classic,
    design,
    nodes,
    fanout = FANOUT,
    mode = classic ? 'push' : 'push-pull',
  } = setting;
  const hasModel = design === 'heartbeat';
  const auto = hasModel && nodes > AUTO_PACKETS_MAX ? 'model' : 'packets';
  const engine = setting.engine === 'auto' ? auto : setting.engine;
  if (classic && !hasModel && !isOwn(design))
    refuse('classic: it runs the design heartbeat: leave out --design');
  if (engine === 'model' && !hasModel) refuse('engine: only the heartbeat design has a model');
  if (engine === 'packets' && nodes > NODES_MAX)
    refuse(`nodes: more than ${NODES_MAX} need --design heartbeat --engine model`);
  return checkSetting({
    ...setting,
    ...(!isOwn(design) && { mode, ...('fanout' in optionNames(design) && { fanout }) }),
    engine,
  });
}

function run(setting: ConvergeSetting & { seed: number }, { own }: ExperimentHost): ConvergeRow {
  const { design, fanout = FANOUT, mode, peers = null } = setting;
  const intervalMs = setting.interval ?? (isOwn(design) ? own!.roundMs : defaultRoundMs(setting));
  if (setting.engine === 'model') {
    const result = estimateConverge({ ...setting, fanout, mode: mode!, intervalMs });
    const couldTimeOut = (result.timeMs ?? Infinity) > heartbeatTimes(setting).failureTimeoutMs;
    return { ...result, peers, intervalMs, engine: 'model', couldTimeOut };
  }
  const config = designConfig(setting);
  // `heartbeat` also sets the time limit of the run.
  const heartbeat = setting.interval === undefined ? {} : { gossipIntervalMs: intervalMs };
  const result = isOwn(design)
    ? own!.converge({ ...setting, fanout }, config)
    : simulate({ ...setting, fanout, heartbeat, tuning: { [design]: config } });
  return { ...result, peers, intervalMs, engine: 'packets', couldTimeOut: false };
}

/** Redis has no option for it, and counts seconds. */
function defaultRoundMs({ design }: ConvergeSetting): number {
  const option = DESIGN_OPTIONS[design].find(
    ({ name }) => name === optionNames(design)['interval'],
  );
  return Number(option?.default ?? 1000);
}

function rowsOf({ given, runs, varied }: ConvergeResults): ConvergeRow[] {
  const modes = defaults(given, false).mode;
  const times = varied.filter((name) => name in TIMES);
  return runs
    .filter(({ result: { mode } }) => mode === null || (modes?.includes(mode) ?? true))
    .map(({ result, settings }) => ({ ...result, ...pick(settings, times) }));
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
