import type { Command } from 'commander';
import type { ViewOf } from '../runner/view.ts';
import { writeError } from '../../../cli/output.ts';
import type { Language } from '../../../cli/text/language.ts';
import { counted } from '../../../cli/text/quantities.ts';
import {
  AUTO_PACKETS_MAX,
  classicRows,
  converge,
  isLowerBound,
  SPARSE_ROUNDS_MAX,
  type ConvergeRow,
} from '../../experiments/converge.ts';
import { isOwnGoal, OWN_GOALS, type Goal, type OwnGoal } from '../../own/goal.ts';
import { sizeOf } from '../../own/topology.ts';
import { bySetting, pick, type Run } from '../../runner/experiment.ts';
import { isOwn } from '../../runner/common-settings.ts';
import { checkFailed } from '../../basics/parameter.ts';
import { mean } from '../../basics/statistics.ts';
import { FAILURE_MS } from '../../studies/membership/converge.ts';
import { ownPathOf, type OwnFlags } from '../own/own-flags.ts';
import { OWN_TEXTS } from '../own/own-texts.ts';
import { whereText } from '../runner/endings.ts';
import { listed } from '../text/finding-texts.ts';
import { sentences } from '../text/results.ts';
import { sections } from '../text/settings-table.ts';
import { SIM_TEXTS } from '../text/texts.ts';

const en = {
  question: 'How fast do the nodes discover each other?',
  about: 'A round counts as soon as one node has started it.',
  labels: {
    timeMs: 'time, ms',
    messagesPerNode: 'msgs/node',
    bytesPerNode: 'bytes/node',
    cpuMsPerNode: 'CPU ms/node',
    messagesPerNodePerSecond: 'msgs/node/s',
    bytesPerNodePerSecond: 'bytes/node/s',
    latency: 'latency (ms)',
    until: 'limit (ms)',
    maxRounds: 'limit (rounds)',
    done: 'done()',
    members: 'members()',
    values: 'values()',
  } as Record<string, string>,
  known: (nodes: number | undefined, times: readonly string[], isMean: boolean) =>
    `${isMean ? 'On average, all' : 'All'} ${nodes ?? 'live'} nodes know each other ` +
    `after ${listed(times)}.`,
  time: (duration: string, rounds: number, name: string) =>
    `${duration} (${counted(rounds, 'round')})${name && ` with ${name}`}`,
  atLeast: (duration: string) => `at least ${duration}`,
  undecided: (names: readonly string[]) =>
    "The model can't tell whether all nodes ever know each other" +
    (names.length > 0 ? ` with ${listed(names)}` : '') +
    ', because timeouts could drop live members.',
  seed: 'All nodes start with the same seed node. For random peers, pass --peers 2.',
  unequal: (rounds: readonly (readonly [name: string, duration: string])[]) =>
    `A round takes ${listed(rounds.map(([name, duration]) => `${duration} with ${name}`))}. ` +
    'For equal rounds, pass --interval.',
  model: 'The model has no latency or timeouts, and counts a whole table as one message.',
  mixed: `Sizes above ${AUTO_PACKETS_MAX} use the model.`,
  optimistic: (where: string) =>
    `The model gives only a lower bound (${where}): latency adds rounds to pull and push-pull ` +
    'from a seed node, and if rounds are short. Use --engine packets.',
  timeouts: (where: string) =>
    `The model holds only until --dead-after (${where}): gossip this slow can lose members to ` +
    'timeouts. Raise --dead-after or --fanout, or use --engine packets.',
  unharmed: (count: number, where: string) =>
    `No node failed in ${counted(count, 'run')} (${where}): a run can end before the failure at ` +
    `${FAILURE_MS} ms, and a small --failed rounds to zero nodes.`,
  remedy:
    'Isolated groups never meet, and unresponsive members are dropped: ' +
    'try more --peers, less --loss or a longer --suspect-after.',
  ownRemedy: 'Run `hearsay sim search` on this file to find out why.',
  done: {
    question: 'How many rounds does the protocol need to converge?',
    about: "A run ends in the first round in which the file's done(world) returns true.",
    instant: (where: string) =>
      `done() is true in round 0, before any message has arrived (${where}).`,
    remedy: 'To see how close a run gets, export measure() and use `hearsay sim run --rounds N`.',
    mixed: 'Only your file is measured with done(). The others wait for complete member lists.',
  },
  values: {
    question: 'How long does one write take to reach every node?',
    about: 'n0 writes one value at the start. A run ends when every values() shows it.',
    remedy: 'values() must show the written value under its key. `hearsay sim search` checks that.',
    mixed: 'Only your file waits for a write. The others wait for complete member lists.',
  },
};

const zh: typeof en = {
  question: '所有节点要多久才能互相认识？',
  about: '只要有一个节点开始了某一轮，这一轮就计入。',
  labels: {
    timeMs: '用时 (ms)',
    messagesPerNode: '消息/节点',
    bytesPerNode: '字节/节点',
    cpuMsPerNode: 'CPU 毫秒/节点',
    messagesPerNodePerSecond: '消息/节点/秒',
    bytesPerNodePerSecond: '字节/节点/秒',
    latency: '延迟 (ms)',
    maxRounds: '轮数上限',
    until: '时限 (ms)',
    topology: '拓扑',
    goal: '目标',
    done: 'done()',
    members: 'members()',
    values: 'values()',
    classic: '经典实验',
    engine: '引擎',
    peers: '初始邻居数',
  },
  known: (nodes, times, isMean) =>
    `${nodes === undefined ? '所有在线' : `全部 ${nodes} 个`}节点互相认识的${isMean ? '平均' : ''}用时：` +
    `${times.join('，')}。`,
  time: (duration, rounds, name) => `${name && `${name} `}${duration}（${rounds} 轮）`,
  atLeast: (duration) => `至少 ${duration}`,
  undecided: (names) =>
    (names.length > 0 ? `使用 ${names.join('、')} 时，` : '') +
    '超时可能会移除在线成员，因此模型无法判断所有节点能否互相认识。',
  seed: '开始时，大家只认识同一个种子节点。改用随机邻居：--peers 2。',
  unequal: (rounds) =>
    `每轮的时长不同：${rounds.map((round) => round.join(' ')).join('，')}。用 --interval 可以统一。`,
  model: '模型（model）不考虑延迟和超时，并把整张表算作一条消息。',
  mixed: `超过 ${AUTO_PACKETS_MAX} 个节点时使用模型。`,
  optimistic: (where) =>
    `模型只能给出下限（${where}）：从种子节点开始的 pull 和 push-pull，或每轮很短时，延迟会增加轮数。` +
    '请用 --engine packets。',
  timeouts: (where) =>
    `模型只在 --dead-after 之前成立（${where}）：传播这么慢时，成员可能因超时被移除。` +
    '请增大 --dead-after 或 --fanout，或用 --engine packets。',
  unharmed: (count, where) =>
    `有 ${count} 次运行没有节点发生故障（${where}）：运行可能在第 ${FAILURE_MS} 毫秒的故障之前结束，` +
    '--failed 太小时也会舍入为零个节点。',
  remedy:
    '孤立的几组节点永远不会相遇，久无消息的成员会被移除：' +
    '可增大 --peers 或 --suspect-after，或减小 --loss。',
  ownRemedy: '`hearsay sim search` 可以找出原因。',
  done: {
    question: '协议需要多少轮才能收敛？',
    about: '文件的 done(world) 第一次返回 true 时，运行即结束。',
    instant: (where) => `done() 在第 0 轮、任何消息到达之前就已为 true（${where}）。`,
    remedy: '要了解离收敛还有多远，可导出 measure() 并使用 `hearsay sim run --rounds N`。',
    mixed: '只有你的文件按 done() 计算，其他协议仍以成员列表完整为准。',
  },
  values: {
    question: '一次写入要多久才能到达所有节点？',
    about: 'n0 在开始时写入一个值。所有节点的 values() 都有这个值时，运行即结束。',
    remedy: 'values() 必须在对应的键下给出写入的值。可用 `hearsay sim search` 检查。',
    mixed: '只有你的文件等待写入传开，其他协议仍以成员列表完整为准。',
  },
};

const answer: NonNullable<ViewOf<typeof converge>['answer']> = {
  across: ['design', 'mode'],
  text({ runs }, lang) {
    const { atLeast, known, time, undecided } = { en, zh }[lang];
    const { duration, system } = SIM_TEXTS[lang];
    const groups = bySetting(runs).map((same) => same.map(({ result }) => result));
    const nameOf = ([first]: readonly ConvergeRow[]): string =>
      groups.length > 1 ? [system(first!.design), first!.mode].filter(Boolean).join(' ') : '';
    const open = groups.filter((same) => same.some(({ couldTimeOut }) => couldTimeOut));
    const decided = groups.filter((same) => !open.includes(same));
    if (decided.flat().some(({ converged }) => !converged)) return undefined;
    const times = decided.map((same) => {
      const meanOf = (key: 'rounds' | 'timeMs'): number => mean(same.map((one) => one[key]!));
      const meanTime = duration(meanOf('timeMs'));
      const rounds = Number(meanOf('rounds').toFixed(1));
      return time(same.some(isLowerBound) ? atLeast(meanTime) : meanTime, rounds, nameOf(same));
    });
    const { failed, nodes } = runs[0]!.settings;
    return sentences([
      times.length > 0 ? known(failed ? undefined : nodes, times, groups.length < runs.length) : '',
      open.length > 0 ? undecided(open.map(nameOf).filter(Boolean)) : '',
    ]);
  },
};

export const view: ViewOf<typeof converge> = {
  experiment: converge,
  description: 'rounds until all nodes know each other, or your protocol is done',
  help: `
Without options, this simulates 5 to 100 nodes. With only --engine model, it
gives the model's results for 5 to 1,000 nodes.

Otherwise --engine auto simulates every packet up to ${AUTO_PACKETS_MAX} nodes, and uses the
model above that. Only the heartbeat protocol has a model, and it says where
latency or timeouts could change its result. Without --max-rounds or --until,
a run stops after two simulated minutes, or after 240 rounds of --interval.

If the --design file exports done(world), the result is the first round in
which it returns true. A file with only write() and values() runs until one
write is everywhere. With --peers or a --topology other than full, such a run
stops after ${SPARSE_ROUNDS_MAX} rounds.

Without --mode, the heartbeat protocol runs with push and with push-pull. One
size and fanout gets 1 run, and several get 5 runs each.

--classic is short for --nodes 5,10,20,50,100 --fanout 2,3,5 --peers 2
--mode push --runs 5. Its CSV has one row per setting; --json has every run.

Examples:
  hearsay sim converge --classic --nodes 10,100,1000,10000 --chart rounds.svg
  hearsay sim converge --nodes 100 --fanout 1..10 --loss 0,30%
  hearsay sim converge --design hearsay,serf --nodes 200 --json
  hearsay sim converge --classic --design ./agent.mjs
  hearsay sim converge --design push-sum --nodes 16,64 --topology grid,full`,
  en,
  zh,
  columns: ['mode', 'nodes', 'fanout', 'engine'],
  variant({ runs, varied }) {
    const goal = ownGoalOf(runs);
    if (goal) return { en: { ...en, ...en[goal] }, zh: { ...zh, ...zh[goal] }, columns: ['nodes'] };
    // No trend follows from lower bounds and undecided runs.
    if (runs.some(({ result }) => result.couldTimeOut || isLowerBound(result))) return { answer };
    // Other settings ask for a trend, which the standard headline states.
    const isTrend = varied.some((name) => !answer.across.includes(name));
    return isTrend || runs.some(({ result }) => !result.converged) ? undefined : { answer };
  },
  compared({ runs }) {
    // Rounds of different lengths cannot be compared, and operators of real systems want times.
    const isByTime =
      new Set(runs.map(({ result }) => result.intervalMs)).size > 1 ||
      ownGoalOf(runs) === 'values' || // Flooding, for one, has no rounds.
      runs.every(({ result: { design } }) => design !== 'heartbeat' && !isOwn(design));
    // The totals of an unfinished run only reflect its time limit.
    const per = runs.every(({ result }) => result.converged) ? 'PerNode' : 'PerNodePerSecond';
    return [
      ...(isByTime ? ['timeMs', 'rounds'] : ['rounds', 'timeMs']),
      `messages${per}`,
      `bytes${per}`,
    ];
  },
  extend: (command) => void command.hook('preAction', prepareFile),
  unwrap: 'without-runs',
  isModel: ({ engine }) => engine === 'model',
  table(results) {
    if (results.given.classic === undefined) return undefined;
    // The engine takes the place of the last column. Notes report failures and timeouts.
    const rows = classicRows(results).map(({ could_time_out: _, ...row }) =>
      pick(
        row,
        Object.keys(row).filter((key) => !row['engine'] || key !== 'max_rounds_reached'),
      ),
    );
    const text = sections(
      rows,
      results.varied.filter((name) => name in rows[0]!),
    );
    // With the usual gaps, the five classic columns would be 81 characters wide.
    return text.replaceAll(/^(.{61}) ( (?:max_rounds_reached|-{18}|true|false))$/gm, '$1$2');
  },
  notes({ given, runs }, lang) {
    const texts = { en, zh }[lang];
    const failed = runs.find(({ result }) => !result.converged && !result.couldTimeOut);
    const failedGoal = failed && ownGoalOf([failed]);
    const hasLimit = given.maxRounds ?? given.until;
    const remedy = failed && isOwn(failed.result.design) ? texts.ownRemedy : texts.remedy;
    const { design, intervalMs, peers } = runs[0]!.result;
    return [
      !given.design && !given.classic && SIM_TEXTS[lang].textbookProtocol,
      peers === null &&
        !given.topology &&
        !ownGoalOf(runs) &&
        (isOwn(design) ? OWN_TEXTS[lang].allPeers : texts.seed),
      isOwn(design) && !given.interval && OWN_TEXTS[lang].rounds(intervalMs),
      !given.interval && unequalRoundsText(runs, lang),
      runs.some(({ result }) => result.engine === 'model') && texts.model,
      !!failed && (failedGoal ? texts[failedGoal].remedy : !hasLimit && remedy),
    ];
  },
  caveats({ runs, varied }, lang) {
    const texts = { en, zh }[lang];
    const where = (some: readonly Run[]): string => whereText(some, ['nodes', ...varied], lang);
    const modelled = runs.filter(({ result }) => result.engine === 'model');
    const late = modelled.filter(({ result }) => result.couldTimeOut);
    const bounded = modelled.filter(({ result }) => result.converged && isLowerBound(result));
    const instant = runs.filter(
      ({ result, settings }) => settings.goal === 'done' && result.rounds === 0 && result.nodes > 1,
    );
    const goal = ownGoalOf(runs);
    const unharmed = runs.filter(
      ({ result, settings: { failed, nodes } }) =>
        failed && (result.observedMs < FAILURE_MS || checkFailed(nodes, failed) === 0),
    );
    return [
      unharmed.length > 0 && texts.unharmed(unharmed.length, where(unharmed)),
      instant.length > 0 && texts.done.instant(where(instant)),
      !!goal && !runs.every(({ result }) => isOwn(result.design)) && texts[goal].mixed,
      modelled.length > 0 &&
        modelled.length < runs.length &&
        !varied.includes('engine') &&
        texts.mixed,
      bounded.length > 0 && texts.optimistic(where(bounded)),
      late.length > 0 && texts.timeouts(where(late)),
    ];
  },
};

/** Each protocol has its own default interval, which can decide a race. */
function unequalRoundsText(
  runs: readonly { readonly result: ConvergeRow }[],
  lang: Language,
): string | false {
  const { duration, system } = SIM_TEXTS[lang];
  const rounds = new Map(
    runs.map(({ result }) => [system(result.design), duration(result.intervalMs)]),
  );
  return new Set(rounds.values()).size > 1 && { en, zh }[lang].unequal([...rounds]);
}

function ownGoalOf(
  runs: readonly Run<{ readonly goal?: Goal | undefined }>[],
): OwnGoal | undefined {
  return OWN_GOALS.find((goal) => runs.some(({ settings }) => settings.goal === goal));
}

/** Adds the settings that follow from the user's file, as if they had been passed as flags. */
async function prepareFile(command: Command): Promise<void> {
  if (ownPathOf(command) === undefined) return;
  const own = (await import('../own/loaded-design.ts')).ownDesign()!;
  const { readTopology } = await import('../own/own-settings.ts');
  const {
    goal,
    lang,
    topology = [],
  } = command.opts<OwnFlags & { goal?: Goal[]; lang: Language }>();
  const goals = own.chooseGoals(goal);
  const hasOwnGoal = goals.some(isOwnGoal);
  if (hasOwnGoal) command.setOptionValueWithSource('goal', goals, 'cli');
  else if (own.exportsDone && !goal) writeError(OWN_TEXTS[lang].unusedDone);
  // The design already has a single topology, and the plans of saved runs leave it out.
  if (topology.length === 1 && !hasOwnGoal)
    command.setOptionValueWithSource('topology', topology, 'implied');
  else
    for (const name of topology) own.addTopology(name, own.topology ?? readTopology(name, command));
  const nodes = sizeOf(own.topology);
  if (nodes && command.getOptionValueSource('nodes') !== 'cli')
    command.setOptionValueWithSource('nodes', [nodes], 'cli');
}
