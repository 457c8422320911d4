/** The answer of each step in words and as a chart, from the results of its experiment. */
import { log2, UsageError } from '../../../core/index.ts';
import { sizeFactor } from '../../../membership/contract/sync-interval.ts';
import { PRESETS } from '../../../membership/contract/config.ts';
import { RUMOR_MODES } from '../../../systems/rumor/config.ts';
import { mean } from '../../basics/statistics.ts';
import { count } from '../answer-text.ts';
import { RUMOR_ROUNDS } from '../settings.ts';
import { COST_SIZES, EXPERIMENTS, RUNS, SIZES } from './experiments.ts';
import { newerAt } from './key-exchange.ts';
import { CALM_MS, type LessonChoice, type StepName } from './lessons.ts';
import { LAST_WRITE_MS, LOCK_MS, REPAIR, SPLIT_MS } from '../scenes.ts';

export type Words = Readonly<Record<'en' | 'zh', string>>;

export interface LessonChart {
  readonly xTitle: Words;
  readonly yTitle: Words;
  readonly x: readonly number[];
  readonly isLogarithmic?: boolean;
  readonly lines: readonly { label: Words; y: readonly (number | null)[]; isTheory?: boolean }[];
}

interface Finding extends Words {
  /** Values with the same unit. */
  readonly bars?: readonly (readonly [en: string, zh: string, value: number])[];
  readonly unit?: Words;
  readonly chart?: LessonChart;
}

export interface LessonAnswer extends Finding {
  /** Prints the same answer in a terminal. */
  readonly command: string;
}

/** @param results of the step's experiment; default: measures them */
export function lessonAnswer(
  choice: LessonChoice,
  results: unknown = EXPERIMENTS[choice.step](choice),
): LessonAnswer {
  const { seed, step, value } = choice;
  return {
    ...FINDINGS[step](results as never, value),
    command: `hearsay sim run --lesson ${step} --value ${value} --seed ${seed}`,
  };
}

type Results<S extends StepName> = ReturnType<(typeof EXPERIMENTS)[S]>;

const ROUNDS = { en: 'rounds', zh: '轮数' };
const NODES = { en: 'nodes', zh: '节点数' };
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
    const shown = runs.find(({ nodes }) => nodes === 10)!.rounds ?? unfinished();
    return {
      en:
        `These 10 nodes discover each other by round ${shown}. On average, 10 nodes need ` +
        `${y[1]} rounds and 100 need ${y[4]}: the number of rounds grows as log N.`,
      zh: `图中的 10 个节点在第 ${shown} 轮互相认识。平均而言，10 个节点需要 ${y[1]} 轮，100 个也只需 ${y[4]} 轮：轮数按 log N 增长。`,
      chart: { xTitle: NODES, yTitle: ROUNDS, x: SIZES, lines },
    };
  },
  exchange(runs, value) {
    const times = (nodes: number, mode: string, percent = 100): number[] =>
      runs
        .filter(({ settings }) => settings.nodes === nodes && settings.mode === mode)
        .map(({ measures }) => seconds(measures[`eventKnown${percent}Ms`]));
    const [shown] = times(6, value);
    const [half, all] = [50, 100].map((percent) => fixed(mean(times(100, value, percent))));
    return {
      en:
        `These 6 replicas agree after ${shown} s. With 100 replicas, version 2 takes an ` +
        `average of ${half} s to reach half of them, and ${all} s to reach them all.`,
      zh: `图中的 6 个副本在 ${shown} 秒后达成一致。换成 100 个副本，平均 ${half} 秒后半数拿到版本 2，${all} 秒后全部拿到。`,
      unit: { en: 'seconds until 100 replicas agree', zh: '100 个副本达成一致所需的秒数' },
      bars: RUMOR_MODES.map((mode) => [mode, MODES[mode], fixed(mean(times(100, mode)))]),
    };
  },
  keys({ messages, states }) {
    const [n0, n1] = [1, 0].map((other) => newerAt(states.at(-1)!, other).length);
    const sent = messages.length;
    const values = messages.flatMap(({ entries = [] }) => entries).length;
    return {
      en:
        `After ${sent} ${sent === 1 ? 'message' : 'messages'} carrying ${values} values, n0 ` +
        `has ${n0} stale keys and n1 has ${n1}. Only push-pull updates both sides in one ` +
        'exchange.',
      zh: `${sent} 条消息共传了 ${values} 个值，此后 n0 有 ${n0} 个键过时，n1 有 ${n1} 个。只有推拉结合，才能一次交换就更新双方。`,
    };
  },
  rumor(runs, fanout) {
    // Each node that hears the rumor sends the same number of messages.
    const each = RUMOR_ROUNDS * Number(fanout);
    const missed = runs.map(({ messages }) => 200 - messages['rumor']!.count / each);
    const percent = fixed((100 * mean(missed)) / 200, 2);
    const [en, zh] =
      missed[0] === 0
        ? ['reaches all 200 nodes', '全部收到了谣言']
        : [
            `misses ${missed[0]} of 200 nodes: those that no peer happened to pick`,
            `漏掉了 ${missed[0]} 个`,
          ];
    return {
      en:
        `Each node stops after ${each} messages. This rumor ${en}. ` +
        `On average over ${RUNS} runs, a rumor misses ${percent}%.`,
      zh:
        `每个节点发出 ${each} 条消息就停止，从未被选中的节点便会漏掉。` +
        `图中 200 个节点${zh}，${RUNS} 次运行平均漏掉 ${percent} %。`,
    };
  },
  repair([run], value) {
    const bytes = (type: string): number => run!.messages[`data-${type}`]?.bytes ?? 0;
    const checksum = Math.round(bytes('compare') / run!.messages['data-compare']!.count);
    const finding = bytes('symbols') + bytes('ask');
    const keys = REPAIR.keys + Number(value);
    const done = moment(REPAIR.writeMs, run!.measures['mapKnown100Ms']);
    return {
      en:
        `n4 has all ${keys} keys at ${done} s. A checksum reveals the mismatch, and finding ` +
        `the ${value} missing keys takes ${count(finding)} bytes. The search works in batches, ` +
        'so its cost grows in steps.',
      zh:
        `第 ${done} 秒，n4 补齐了全部 ${keys} 个键。校验和先发现数据不一致，找出缺少的 ${value} 个键用了 ${count(finding)} 字节。` +
        '查找用的数据成批发送，所以开销呈阶梯式增长。',
      unit: { en: 'bytes', zh: '字节' },
      bars: [
        ['send one checksum', '发送一个校验和', checksum],
        ['find the difference', '找出差异', finding],
        ['send the difference', '发送差异', bytes('page')],
      ],
    };
  },
  heartbeat([run]) {
    const first = seconds(run!.measures['crashDetectedMs']);
    const all = seconds(run!.measures['crashKnown100Ms']);
    return {
      en:
        `n5 is suspected ${first} s after it fails, and every node has marked it dead after ` +
        `${all} s. The timeout starts at the last new heartbeat. It has to be long, because a ` +
        'heartbeat takes several rounds to reach every node.',
      zh: `n5 在故障 ${first} 秒后受到怀疑，${all} 秒后被所有节点记为死亡。超时从最后一次见到新心跳算起；它不能太短，因为心跳要好几轮才能传遍集群。`,
    };
  },
  timeout([run], value) {
    const first = seconds(run!.measures['crashDetectedMs']);
    const all = seconds(run!.measures['crashKnown100Ms']);
    const [en, zh] =
      value === 'crash'
        ? [
            'Its machine refuses connections, which counts as proof of a crash.',
            '机器拒绝连接，这被视为崩溃的确证。',
          ]
        : [
            'A missing reply proves nothing, so the suspicion has to time out.',
            '沉默不算确证，只能等怀疑超时。',
          ];
    return {
      en:
        `n5 is suspected ${first} s after it fails, and every node has marked it dead after ` +
        `${all} s. ${en}`,
      zh: `n5 在故障 ${first} 秒后受到怀疑，${all} 秒后被所有节点记为死亡。${zh}`,
    };
  },
  refutation([run], value) {
    if (run!.measures['pausedDeaths'] === 0) {
      return {
        en:
          `No node declares n5 dead during a ${value} s pause. It resumes before a suspicion ` +
          'can time out.',
        zh: `暂停 ${value} 秒，没有节点判定 n5 死亡：它赶在怀疑超时之前恢复了。`,
      };
    }
    return {
      en:
        `During a ${value} s pause, the suspicion times out and n5 is declared dead. It needs ` +
        'a higher incarnation number to rejoin.',
      zh: `暂停 ${value} 秒，怀疑超时，n5 被判定死亡；它要用更高的版本号才能回归。`,
    };
  },
  link([run]) {
    const asked = run!.messages['ping-request']?.count ?? 0;
    const { falseDeaths, falseSuspicions } = run!.measures;
    return {
      en:
        `In one minute, n0 and n1 request ${asked} indirect pings. False suspicions: ` +
        `${falseSuspicions}. Wrongly declared dead: ${falseDeaths}.`,
      zh: `一分钟内，n0 和 n1 请其他节点代为探测 ${asked} 次；误怀疑 ${falseSuspicions} 次，误判死亡 ${falseDeaths} 次。`,
    };
  },
  merge([run], value) {
    const { lockGrantedMs, mapKnown100Ms } = run!.measures;
    const healed = moment(SPLIT_MS, 1000 * Number(value));
    const merged = moment(LAST_WRITE_MS, mapKnown100Ms);
    const locked = lockGrantedMs === null ? undefined : moment(LOCK_MS, lockGrantedMs);
    const [en, zh] =
      locked === undefined
        ? ['gives up waiting for its lock', '一直等不到锁，最终放弃']
        : [`doesn't get its lock until ${locked} s`, `直到第 ${locked} 秒才拿到锁`];
    return {
      en:
        `The network heals at ${healed} s. The last write wins, so every node has C at ` +
        `${merged} s. The minority side has no quorum, so n1 ${en}. n4 is on the majority ` +
        'side, which can grant locks as soon as it has a leader.',
      zh:
        `网络在第 ${healed} 秒恢复。后写的胜出，第 ${merged} 秒所有节点的值都是 C。少数一侧凑不齐多数派，n1 ${zh}。` +
        'n4 在多数一侧，这一侧只要有领导者就能加锁。',
    };
  },
  quorum([run], nodes) {
    const waited = seconds(run!.measures['lockGrantedMs']);
    const [en, zh] =
      nodes === '3'
        ? ['a quorum', '已经过半']
        : ['not a quorum, so it has to wait for the network to heal', '没有过半，只能等网络恢复'];
    return {
      en: `n1 waits ${waited} s for its lock. Its side has 2 of ${nodes} nodes, which is ${en}.`,
      zh: `n1 等了 ${waited} 秒才拿到锁。它这一侧占 ${nodes} 个节点中的 2 个，${zh}。`,
    };
  },
  failover([run], value) {
    const { crashDetectedMs, crashKnown100Ms } = run!.measures;
    const used = seconds(run!.usedMs);
    return {
      en:
        `Every node uses the new master ${used} s after the power failure. Failover can't ` +
        `start until a ping has gone unanswered for ${value} s.`,
      zh: `断电 ${used} 秒后，所有节点都改用新的主节点。心跳要先有 ${value} 秒得不到回应，才会标记 PFAIL。`,
      unit: { en: 'seconds after the power failure', zh: '断电后的秒数' },
      bars: [
        ['first PFAIL', '首次标记 PFAIL', seconds(crashDetectedMs)],
        ['FAIL everywhere', '全部得知 FAIL', seconds(crashKnown100Ms)],
        ['new master in use', '全部改用新主节点', used],
      ],
    };
  },
  slot([run], value) {
    const known = seconds(run!.measures['slotsKnown100Ms']);
    return {
      en:
        `All ${value} nodes know the new owner after ${known} s, because n0 broadcasts its ` +
        'claim.',
      zh: `${known} 秒后，${value} 个节点都知道了槽的新归属，因为 n0 会直接通知每个节点。`,
    };
  },
  copies(runs, value) {
    const nodes = Number(value);
    const y = runs.map(({ messages }, i) => fixed(messages['rumor']!.count / COST_SIZES[i]!));
    const shown = COST_SIZES.indexOf(nodes);
    const [run, sent] = [runs[shown], y[shown]!];
    const [known, spare] = [seconds(run!.measures['eventKnown100Ms']), fixed(100 - 100 / sent, 0)];
    return {
      en:
        `The update reaches all ${count(nodes)} nodes in ${known} s, and each sends ${sent} ` +
        `messages before it stops. A node only needs one copy, so ${spare}% are redundant.`,
      zh:
        `${known} 秒后 ${count(nodes)} 个节点全部得知，每个节点发满 ${sent} 条消息才停止。` +
        `其实每个节点收到一份就够，所以 ${spare} % 是冗余的。`,
      chart: {
        xTitle: NODES,
        yTitle: { en: 'messages per node', zh: '每节点消息数' },
        x: COST_SIZES,
        isLogarithmic: true,
        lines: [{ label: MEASURED, y }],
      },
    };
  },
  zones([run]) {
    const between = Math.round(run!.measures['bytesBetweenZonesPerSecond']!);
    const each = Math.round(run!.measures['bytesPerNodePerSecond']!);
    return {
      en:
        `Cross-zone traffic is ${count(between)} bytes per second. Each of the 40 nodes sends ` +
        `${each} bytes per second.`,
      zh: `每秒有 ${count(between)} 字节跨区传输；40 个节点平均每个每秒发送 ${each} 字节。`,
    };
  },
  interval([run], value) {
    const [nodes, base] = [Number(value), PRESETS.lan.compareIntervalMs / 1000];
    const { count: compared } = run!.messages['data-compare']!;
    const [minutes, interval] = [CALM_MS / 60_000, fixed((nodes * CALM_MS) / compared / 1000, 0)];
    const textbook = fixed(Math.min(10, 1 + Math.LN2 * log2(nodes)));
    const limit = base * sizeFactor(nodes);
    return {
      en:
        `In the ${minutes} minutes after a write, ${nodes} nodes run ${count(compared)} ` +
        `comparisons, an average of one per node every ${interval} s. The interval starts ` +
        `short so that repairs are fast, and can grow to about ${limit} s at this cluster size.`,
      zh:
        `写入后的 ${minutes} 分钟里，${nodes} 个节点共比对 ${count(compared)} 次，平均每个节点 ${interval} 秒一次。` +
        `间隔起初很短，以便尽快修复；在这个规模下，上限约为 ${limit} 秒。`,
      unit: SECONDS,
      bars: [
        ['textbook: gossip round', '教科书：传播间隔', textbook],
        ['hearsay: gossip round', 'hearsay：传播间隔', PRESETS.lan.gossipIntervalMs / 1000],
        ['hearsay: comparison', 'hearsay：比对间隔', interval],
      ],
    };
  },
  'push-sum'(all, value) {
    const rows = all.filter(({ loss }) => loss === Number(value) / 100);
    const error = Number((100 * rows.at(-1)!.error).toPrecision(2));
    const [en, zh] =
      value === '0'
        ? ['The error shrinks exponentially.', '误差按指数缩小。']
        : [
            'Lost shares are never recovered, so some error remains.',
            '丢失的份额找不回来，误差不再缩小。',
          ];
    return {
      en: `After 40 rounds, the worst of 100 estimates is off by ${error}%. ${en}`,
      zh: `40 轮后，100 个估计值中最差的偏离 ${error} %。${zh}`,
    };
  },
  service([run], value) {
    const known = seconds(run!.knownMs);
    return {
      en:
        'The failure goes unnoticed until n0 runs its next health check. The result then ' +
        `reaches all ${value} nodes within ${known} s.`,
      zh: `在 n0 下一次检查之前，没有节点知道故障。从那次检查算起，结果在 ${known} 秒内传到全部 ${value} 个节点。`,
    };
  },
};

function seconds(ms: number | null | undefined): number {
  return moment(0, ms);
}

/** The second of the run at which a measured time ends. */
function moment(fromMs: number, ms: number | null | undefined): number {
  return fixed((fromMs + (ms ?? unfinished())) / 1000, 2);
}

/** No sentence here is true if the awaited thing did not happen. */
function unfinished(): never {
  throw new UsageError('BAD_OPTION', 'seed: this run ends without an answer; try another seed');
}

function fixed(value: number, digits = 1): number {
  return Number(value.toFixed(digits));
}
