/** What the commands write to stderr while they work. */
import type { Language } from '../../../cli/text/language.ts';
import {
  bytesText,
  chineseUnits,
  durationText,
  estimateText,
} from '../../../core/quantity-text.ts';
import { counted } from '../../../cli/text/quantities.ts';
import type { LeftOut } from '../../sweep/sweep-plan.ts';

const en = {
  units: { runs: 'runs', seeds: 'seeds', settings: 'settings', live: 'seconds with real agents' },
  comma: ', ',
  done: (done: number, total: number, unit: string) => `${done} of ${total} ${unit}`,
  rate: (perSecond: string) => `${perSecond}/s`,
  left: (ms: number) => `${estimateText(ms)} left`,
  violations: (count: number) => counted(count, 'violation'),
  reducing: (seed: number, run: number, runsMax: number) =>
    `shrinking the scenario for seed ${seed}: run ${run} of at most ${runsMax}`,
  starting: 'starting the agents',
  estimate: (ms: number, cores: number) =>
    `this will take about ${estimateText(ms)} on ${counted(cores, 'core')}`,
  remedies: {
    smaller: '; use smaller or fewer runs to speed it up',
    resume: '; after Ctrl-C, continue with --resume',
    save: '; add --out FILE to make it resumable',
  },
  interrupted: (done: number, total: number, isSaved: boolean) =>
    `interrupted after ${done} of ${total} runs; ` +
    (isSaved ? 'continue with --resume' : 'add --out FILE to make it resumable'),
  unused: (count: number, reused: number) =>
    `reusing ${counted(reused, 'saved run')}, and keeping ${count} with other settings or code`,
  cutOff: (place: string) => `${place}: this line was cut off; --resume repeats its run`,
  missingShards: (shards: readonly string[]) =>
    `missing or unfinished: ${shards.length > 1 ? 'shards' : 'shard'} ${shards.join(', ')}`,
  measuredBy: (releases: readonly string[]) =>
    releases.length > 1
      ? `These runs mix hearsay ${releases.join(' and ')}, which may measure differently.`
      : `These runs were measured by hearsay ${releases[0]}.`,
  misnamed: (file: string, flag: string) =>
    `--out writes JSON lines to ${file}. To match the file extension, use ${flag}`,
  tooExpensive: ({ limit, unit }: LeftOut, settings: readonly string[]) =>
    'Left out, because a run would ' +
    (unit === 'ms'
      ? `take over ${durationText(limit)}`
      : `need over ${bytesText(limit)} of memory`) +
    `: ${settings.join('; ')}.`,
  skipping: (count: number) => `leaving out ${counted(count, 'setting')} with too much to compute`,
  leftOut: (commands: string) => `skipped commands that not all protocols support: ${commands}`,
};

const zh: ProgressTexts = {
  units: { runs: '次运行', seeds: '个随机种子', settings: '组设置', live: '秒（真实 agent）' },
  comma: '，',
  done: (done, total, unit) => `${done}/${total} ${unit}`,
  rate: (perSecond) => `${perSecond}/秒`,
  left: (ms) => `还需 ${chineseUnits(estimateText(ms))}`,
  violations: (count) => `违反 ${count} 次`,
  reducing: (seed, run, runsMax) =>
    `正在精简随机种子 ${seed} 的反例：第 ${run} 次运行，最多 ${runsMax} 次`,
  starting: '正在启动 agent',
  estimate: (ms, cores) => `用 ${cores} 个核大约需要 ${chineseUnits(estimateText(ms))}`,
  remedies: {
    smaller: '；缩小规模或减少运行次数会更快',
    resume: '；中断后可用 --resume 继续，--shard 1/4 只计算一部分',
    save: '；加上 --out，中断后可用 --resume 继续；--shard 1/4 只计算一部分',
  },
  interrupted: (done, total, isSaved) =>
    `已中断，完成了 ${total} 次运行中的 ${done} 次；` +
    (isSaved ? '可用 --resume 继续' : '下次加上 --out，就能用 --resume 继续'),
  unused: (count, reused) =>
    `沿用已保存的 ${reused} 次运行；另有 ${count} 次的设置或代码不同，仍保留在文件中`,
  cutOff: (place) => `${place}: 此行不完整；--resume 会重做这次运行`,
  missingShards: (shards) => `缺少或未完成的分片：${shards.join('、')}`,
  measuredBy: (releases) =>
    releases.length > 1
      ? `这些运行混合了 hearsay ${releases.join('、')} 的结果，测量方式可能不同。`
      : `这些运行由 hearsay ${releases[0]} 测得。`,
  misnamed: (file, flag) => `--out 向 ${file} 写入的是 JSON 行。如需文件名所示的格式，请用 ${flag}`,
  tooExpensive: ({ limit, unit }, settings) =>
    '以下设置已略去，因为单次运行' +
    (unit === 'ms'
      ? `的用时会超过 ${chineseUnits(durationText(limit))}`
      : `的内存会超过 ${bytesText(limit)}`) +
    `：${settings.join('；')}。`,
  skipping: (count) => `有 ${count} 组设置的计算量过大，已略去`,
  leftOut: (commands) => `以下命令并非所有协议都支持，已略去：${commands}`,
};

export type ProgressTexts = typeof en;
/** What to do about a long time. */
export type Remedy = keyof ProgressTexts['remedies'];

export const PROGRESS_TEXTS: Readonly<Record<Language, ProgressTexts>> = { en, zh };
