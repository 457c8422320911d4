import { Option, type Command } from 'commander';
import { integerBetween, listOf } from '../../../cli/flags.ts';
import { groupBy } from '../../../core/group-by.ts';
import { spreadBlock, type BlockArrival } from '../../subjects/fabric.ts';
import { rounded } from '../text/results.ts';
import { answerWith, medianOf, namedLines } from './subject-command.ts';
import type { SubjectAnswer, SubjectFlags } from './subject-command.ts';

interface FabricFlags extends SubjectFlags {
  readonly fanout: readonly number[];
}

const HELP = `
A peer pushes a new block once, to a few random others. Every 4 s, it asks one
other peer for blocks that it lacks. Fabric's default fanout is 3.

Examples:
  hearsay sim fabric
  hearsay sim fabric --nodes 100 --fanout 3 --chart blocks.svg`;

export function registerFabric(sim: Command): void {
  const command = sim
    .command('fabric')
    .description('measure how Fabric spreads a block by push and by pull')
    .addOption(
      new Option('--fanout <k,…>', 'propagatePeerNum')
        .argParser(listOf(integerBetween(1, 16)))
        .default([2, 3, 5], '2,3,5'),
    )
    .addHelpText('after', HELP);
  answerWith(command, {
    nodes: [2, 50, 300],
    runs: 11,
    variants: (flags: FabricFlags) => flags.fanout.map((fanout) => ({ fanout })),
    costMs: ({ nodes }) => 0.0004 * nodes ** 3,
    run: spreadBlock,
    answer,
  });
}

function answer(rows: readonly BlockArrival[], flags: FabricFlags): SubjectAnswer {
  const texts = TEXTS[flags.lang];
  const groups = [...groupBy(rows, ({ fanout }) => fanout)];
  const results = groups.map(([fanout, all]) => {
    const [push, pull, missed] = (['push', 'pull', null] as const).map((way) => {
      const delays = all.filter(({ by }) => by === way).map(({ delayMs }) => delayMs);
      return {
        count: delays.length,
        share: `${((100 * delays.length) / all.length).toFixed(1)} %`,
        ms: delays.length < SAMPLES_MIN ? null : rounded(medianOf(delays)),
      };
    });
    return { fanout, push: push!, pull: pull!, missed: missed! };
  });
  const points = groups.flatMap(([fanout, all]) =>
    CHART_SECONDS.map((x) => {
      const have = all.filter(({ delayMs }) => (delayMs ?? Infinity) <= x * 1000);
      return { name: `${texts.fanout} ${fanout}`, x, y: (100 * have.length) / all.length };
    }),
  );
  const usual = results.find(({ fanout }) => fanout === 3) ?? results[0]!;
  return {
    title: texts.title,
    caption: texts.caption(flags),
    table: results.map(({ fanout, push, pull, missed }) => ({
      [texts.fanout]: fanout,
      [texts.push]: push.share,
      [texts.pushMs]: push.ms,
      [texts.pull]: pull.share,
      [texts.pullMs]: pull.ms,
      [texts.missed]: missed.share,
    })),
    summary:
      texts.summary(usual.fanout, usual.push.share, usual.pull.share) +
      (usual.missed.count > 0 ? texts.lacking(usual.missed.share) : ''),
    spec: namedLines(points, {
      x: { title: texts.seconds, scale: { type: 'log', nice: false } },
      y: { title: texts.have },
    }),
  };
}

/** The median of fewer is chance: a pull can come just before the push. */
const SAMPLES_MIN = 5;
/** From 10 ms to 30 s. */
const CHART_SECONDS = Array.from({ length: 71 }, (_, i) => 10 ** (i / 20 - 2));

const en = {
  title: 'Fabric: how does a peer get a block?',
  caption: ({ nodes, runs }: FabricFlags): string =>
    `One block among ${nodes} peers of Fabric. ` +
    `Delays are medians; a dash means fewer than ${SAMPLES_MIN} such arrivals. Runs: ${runs}.`,
  fanout: 'fanout',
  push: 'by push',
  pushMs: 'push, ms',
  pull: 'by pull',
  pullMs: 'pull, ms',
  missed: 'not in 2 min',
  seconds: 'seconds',
  have: 'peers with the block, %',
  summary: (fanout: number, push: string, pull: string): string =>
    `With fanout ${fanout}, the push reaches ${push} of the peers, and ${pull} have to pull.`,
  lacking: (share: string): string => ` After two minutes, ${share} still lack the block.`,
};

const zh: typeof en = {
  title: 'Fabric：节点如何得到区块？',
  caption: ({ nodes, runs }) =>
    `一个区块，${nodes} 个 Fabric 节点。` +
    `延迟为中位数，短横线表示样本不足 ${SAMPLES_MIN} 个。运行 ${runs} 次。`,
  fanout: '扇出',
  push: '靠推送',
  pushMs: '推送，毫秒',
  pull: '靠拉取',
  pullMs: '拉取，毫秒',
  missed: '2 分钟内未到',
  seconds: '秒',
  have: '已有区块的节点，%',
  summary: (fanout, push, pull) =>
    `扇出为 ${fanout} 时，推送到达 ${push} 的节点，${pull} 需要拉取。`,
  lacking: (share) => `两分钟后仍有 ${share} 没有区块。`,
};

const TEXTS = { en, zh };
