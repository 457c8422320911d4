/** The answer of each step in words and as a chart, from the results of its experiment. */
import { log2 } from '../../../core/index.ts';
import { sizeFactor } from '../../../membership/members/sync-interval.ts';
import { PRESETS } from '../../../membership/config.ts';
import { RUMOR_MODES } from '../../../systems/rumor/config.ts';
import { mean } from '../../statistics.ts';
import { count } from '../answer-text.ts';
import { CALM_MS, EXPERIMENTS, SIZES, type Experiment } from './experiments.ts';
import type { LessonChoice, StepName } from './lessons.ts';
import { LAST_WRITE_MS, SPLIT_MS } from './scenes.ts';

export type Words = Readonly<Record<'en' | 'zh', string>>;

export interface LessonChart {
  readonly xTitle: Words;
  readonly yTitle: Words;
  readonly x: readonly number[];
  readonly lines: readonly { label: Words; y: readonly number[]; isTheory?: boolean }[];
}

interface Finding extends Words {
  /** Values with the same unit. */
  readonly bars?: readonly (readonly [en: string, zh: string, value: number])[];
  readonly unit?: Words;
  readonly charts?: readonly LessonChart[];
}

export interface LessonAnswer extends Finding, Omit<Experiment<unknown>, 'measure'> {}

/** @param results of the command with `--json`; default: measures them */
export function lessonAnswer(choice: LessonChoice, results?: unknown): LessonAnswer {
  const experiment: Experiment<unknown> = EXPERIMENTS[choice.step](choice);
  const { command, file } = experiment;
  return {
    ...FINDINGS[choice.step]((results ?? experiment.measure()) as never, choice.value),
    command: `npx hearsay sim ${command} --seed ${choice.seed}`,
    ...(file && { file }),
  };
}

type Results<S extends StepName> = ReturnType<ReturnType<(typeof EXPERIMENTS)[S]>['measure']>;

const ROUNDS = { en: 'rounds', zh: '轮数' };
const SECONDS = { en: 'seconds', zh: '秒' };
const MEASURED = { en: 'measured', zh: '实测' };
const MODES = { push: '推', pull: '拉', 'push-pull': '推拉' };

const FINDINGS: { [S in StepName]: (results: Results<S>, value: string) => Finding } = {
  tables(runs) {
    const y = SIZES.map((size) =>
      fixed(mean(runs.flatMap(({ nodes, rounds }) => (nodes === size ? (rounds ?? []) : [])))),
    );
    const theory = { label: { en: 'log₂ N', zh: 'log₂ N' }, y: SIZES.map(log2), isTheory: true };
    const lines = [{ label: MEASURED, y }, theory];
    return {
      en:
        `10 agents know each other after ${y[1]} rounds, and 100 after ${y[4]}. ` +
        'The rounds grow like log N.',
      zh: `10 个节点 ${y[1]} 轮后互相认识，100 个节点也只需 ${y[4]} 轮：轮数按 log N 增长。`,
      charts: [{ xTitle: { en: 'agents', zh: '节点数' }, yTitle: ROUNDS, x: SIZES, lines }],
    };
  },
  exchange(rows, value) {
    const of = (mode: string) => rows.filter((row) => row.mode === mode);
    // An entry counts once for each round in which a node lacks it.
    const rounds = (mode: string) => fixed(of(mode).reduce((sum, row) => sum + 1 - row.known, 0));
    const { bytes, mode } = of(value).at(-1)!;
    const kB = fixed(bytes / 1000);
    return {
      en:
        `Each of 100 replicas starts with one new entry. With ${mode}, an entry reaches ` +
        `them in ${rounds(mode)} rounds on average. ` +
        `A node sends ${kB} kB until all have all entries.`,
      zh:
        `100 个副本起初各有一条新数据。用“${MODES[mode]}”，一条数据平均 ${rounds(mode)} 轮传到各副本；` +
        `到所有副本都收齐，每个节点发送 ${kB} kB。`,
      unit: ROUNDS,
      bars: RUMOR_MODES.map((each) => [each, MODES[each], rounds(each)]),
    };
  },
  rumor({ messagesPerNodeMean, residueMean, roundsMean }) {
    const [missed, sent] = [fixed(100 * residueMean, 2), fixed(messagesPerNodeMean)];
    return {
      en:
        `On average, the rumor ends after ${fixed(roundsMean)} rounds and ${sent} messages ` +
        `per node. It misses ${missed} % of the nodes: those that nobody happened to pick.`,
      zh: `平均而言，谣言在 ${fixed(roundsMean)} 轮后停止，每个节点发送 ${sent} 条消息；${missed} % 的节点恰好从未被选中，因此被漏掉。`,
    };
  },
  repair(rows, value) {
    const bytes = (name: string) => rows.find(({ strategy }) => strategy === name)!.bytes;
    return {
      en:
        `To find ${value} differences among 1,000 entries takes ${count(bytes('rateless'))} ` +
        `bytes. To send everything takes ${count(bytes('full'))}.`,
      zh:
        `在 1,000 条数据中找出 ${value} 处差异需要 ${count(bytes('rateless'))} 字节，` +
        `全量发送则要 ${count(bytes('full'))} 字节。`,
      unit: { en: 'bytes', zh: '字节' },
      bars: [
        ['all entries', '全量发送', bytes('full')],
        ['list of versions', '版本列表', bytes('digest')],
        ['checksum, difference', '校验和加差异', bytes('rateless')],
      ],
    };
  },
  timeout([run], value) {
    const first = seconds(run!.measures['crashDetectedMs']);
    const all = seconds(run!.measures['crashKnown100Ms']);
    const [en, zh] =
      value === 'crash'
        ? ['Its machine refuses connections, which is proof.', '机器拒绝连接，这就是确证。']
        : [
            'Silence is no proof, so the suspicion must time out.',
            '沉默不算确证，只能等怀疑超时。',
          ];
    return {
      en:
        `n5 is suspected ${first} s after it fails, ` +
        `and all list it as dead after ${all} s. ${en}`,
      zh: `n5 在故障 ${first} 秒后受到怀疑，${all} 秒后被所有节点记为死亡。${zh}`,
    };
  },
  refutation([run], value) {
    if (run!.measures['pausedDeaths'] === 0) {
      return {
        en:
          `Nobody declares n5 dead in a pause of ${value} s. ` +
          'It is back before a suspicion can time out.',
        zh: `暂停 ${value} 秒，没有节点判定 n5 死亡：它赶在怀疑超时之前恢复了。`,
      };
    }
    return {
      en:
        `In a pause of ${value} s, the suspicion times out and n5 is declared dead. ` +
        'It needs a higher incarnation to return.',
      zh: `暂停 ${value} 秒，怀疑超时，n5 被判定死亡；它要用更高的版本号才能回归。`,
    };
  },
  link([run]) {
    const asked = run!.messages['ping-request']?.count ?? 0;
    const { falseDeaths, falseSuspicions } = run!.measures;
    return {
      en:
        `In one minute, n0 and n1 ask others for ${asked} pings. False suspicions: ` +
        `${falseSuspicions}. False deaths: ${falseDeaths}.`,
      zh: `一分钟内，n0 和 n1 请其他节点代为探测 ${asked} 次；误怀疑 ${falseSuspicions} 次，误判死亡 ${falseDeaths} 次。`,
    };
  },
  merge([run], value) {
    const healed = seconds(SPLIT_MS) + Number(value);
    const values = fixed(seconds(LAST_WRITE_MS) + seconds(run!.measures['mapKnown100Ms']), 2);
    const lists = fixed(healed + seconds(run!.measures['healedMs']), 2);
    return {
      en:
        `Both sides write, and the later write wins. The network heals at ${healed} s. ` +
        `All have C at ${values} s, and the member lists agree at ${lists} s.`,
      zh: `两侧都能写入，后写的胜出。网络在第 ${healed} 秒恢复；第 ${values} 秒所有节点的值都是 C，第 ${lists} 秒成员表一致。`,
    };
  },
  quorum(rows) {
    const done = (side: string, operation: string): number => {
      const tries = rows.filter(
        (row) => row.phase === 'apart' && row.side === side && row.operation === operation,
      );
      return Math.floor(mean(tries.map(({ delayMs }) => (delayMs === null ? 0 : 100))));
    };
    const [writes, locks] = [done('minority', 'map'), done('minority', 'lock')];
    return {
      en:
        `The minority completes ${writes} % of its writes by gossip, ` +
        `and ${locks} % of its locks, which need a quorum.`,
      zh: `少数一侧的写入完成了 ${writes} %，而需要多数派的加锁完成了 ${locks} %。`,
      unit: { en: '% done in the partition', zh: '分区期间的完成率，%' },
      bars: [
        ['majority writes', '多数侧写入', done('majority', 'map')],
        ['minority writes', '少数侧写入', writes],
        ['majority locks', '多数侧加锁', done('majority', 'lock')],
        ['minority locks', '少数侧加锁', locks],
      ],
    };
  },
  failover([run]) {
    const known = seconds(run!.replicaKnownMs);
    return {
      en:
        'In a network with 1 to 20 ms of latency, ' +
        `all know the new master ${known} s after the power failure.`,
      zh: `网络延迟为 1 至 20 毫秒时，断电 ${known} 秒后，所有节点都知道了新的主节点。`,
      unit: { en: 'seconds after the power failure', zh: '断电后的秒数' },
      bars: [
        ['PFAIL: one suspects', 'PFAIL：疑似下线', seconds(run!.suspectedMs)],
        ['FAIL: most agree', 'FAIL：多数确认', seconds(run!.failedMs)],
        ['replica is elected', '从节点当选', seconds(run!.promotedMs)],
        ['all know it', '全部得知', known],
      ],
    };
  },
  slot: ([run], value) => ({
    en:
      `With 1 to 20 ms of latency, all ${value} nodes know the new owner after ` +
      `${seconds(run!.slotKnownMs)} s, because it tells each of them itself.`,
    zh: `延迟为 1 至 20 毫秒时，${value} 个节点在 ${seconds(run!.slotKnownMs)} 秒后都知道了槽的新归属，因为新主人会直接通知每个节点。`,
  }),
  copies({ fanout, k, lastToldMean, messagesPerNodeMean, nodes }) {
    const [sent, spare] = [fixed(messagesPerNodeMean), fixed(100 - 100 / messagesPerNodeMean, 0)];
    return {
      en:
        `Each of ${count(nodes)} nodes sends ${sent} messages: ${fanout} in each round, until it ` +
        `has sent at least k = ${k}. The last node learns after ` +
        `${fixed(lastToldMean)} rounds. A node needs one copy, so ${spare} % are redundant.`,
      zh:
        `${count(nodes)} 个节点各发送 ${sent} 条消息：每轮 ${fanout} 条，达到或超过 k = ${k} 条就停止。` +
        `最后一个节点在 ${fixed(lastToldMean)} 轮后得知。每个节点只需要一份，` +
        `所以 ${spare} % 是冗余的。`,
    };
  },
  zones([run]) {
    const between = Math.round(run!.measures['bytesBetweenZonesPerSecond']!);
    const each = Math.round(run!.measures['bytesPerNodePerSecond']!);
    return {
      en:
        `${count(between)} bytes cross between the zones each second. ` +
        `Each of the 40 nodes sends ${each} bytes a second.`,
      zh: `每秒有 ${count(between)} 字节跨区传输；40 个节点平均每个每秒发送 ${each} 字节。`,
    };
  },
  interval([run], value) {
    const [nodes, base] = [Number(value), PRESETS.lan.compareIntervalMs / 1000];
    const { count: compared } = run!.messages['data-compare']!;
    const [minutes, interval] = [CALM_MS / 60_000, fixed((nodes * CALM_MS) / compared / 1000, 0)];
    const formula = `${base} × (1 + ln N)`;
    const limit = base * sizeFactor(nodes);
    return {
      en:
        `In ${minutes} minutes after a write, ${nodes} nodes compare ${count(compared)} times: ` +
        `on average, each does so every ${interval} s. The wait starts short, to repair ` +
        `quickly, and can grow to about ${limit} s at this size.`,
      zh:
        `写入后的 ${minutes} 分钟里，${nodes} 个节点共比对 ${count(compared)} 次，平均每个节点 ${interval} 秒一次。` +
        `间隔起初很短，以便尽快修复；在这个规模下，上限约为 ${limit} 秒。`,
      unit: SECONDS,
      bars: [
        ['fixed interval', '固定间隔', base],
        ['hearsay, measured', 'hearsay 实测', interval],
        [formula, formula, fixed(base * (1 + Math.LN2 * log2(nodes)), 0)],
      ],
    };
  },
  'push-sum'(all, value) {
    const rows = all.filter(({ loss }) => loss === Number(value) / 100);
    const error = Number((100 * rows.at(-1)!.error).toPrecision(2));
    const x = rows.map(({ round }) => round);
    const estimates = [
      { label: { en: 'highest', zh: '最高' }, y: rows.map(({ greatest }) => greatest) },
      { label: { en: 'lowest', zh: '最低' }, y: rows.map(({ least }) => least) },
      {
        label: { en: 'true mean', zh: '真实均值' },
        y: rows.map((row) => row.exact),
        isTheory: true,
      },
    ];
    // The squared error halves in each round (Kempe, Dobra and Gehrke 2003).
    const digits = [
      { label: MEASURED, y: rows.map((row) => Math.max(0, -log2(row.error) / log2(10))) },
      { label: { en: 'theory', zh: '理论' }, y: x.map((at) => at / 2 / log2(10)), isTheory: true },
    ];
    const [en, zh] =
      value === '0'
        ? ['The error shrinks exponentially.', '误差按指数缩小。']
        : ['Lost shares never return, so the error stays.', '丢失的份额找不回来，误差不再缩小。'];
    return {
      en: `After 40 rounds, the worst of 100 estimates is off by ${error} %. ${en}`,
      zh: `40 轮后，100 个估计值中最差的偏离 ${error} %。${zh}`,
      charts: [
        { xTitle: ROUNDS, yTitle: { en: 'estimate', zh: '估计值' }, x, lines: estimates },
        { xTitle: ROUNDS, yTitle: { en: 'correct digits', zh: '准确位数' }, x, lines: digits },
      ],
    };
  },
  service([run], value) {
    const known = seconds(run!.measures['stateKnown100Ms']);
    return {
      en:
        `Each new result of the check reaches all ${value} nodes within ${known} s. ` +
        'Only n0 runs the check.',
      zh: `检查结果每次变化，都在 ${known} 秒内传到全部 ${value} 个节点，而执行检查的只有 n0。`,
    };
  },
};

/** @throws Error if it did not happen, because no sentence here would be true then */
function seconds(ms: number | null | undefined): number {
  if (typeof ms !== 'number') throw new Error('the run ended too early with this seed');
  return fixed(ms / 1000, 2);
}

function fixed(value: number, digits = 1): number {
  return Number(value.toFixed(digits));
}
