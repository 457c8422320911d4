import { quorum, QUORUM_PHASES } from '../../experiments/quorum.ts';
import type { ViewOf } from '../runner/view.ts';
import { mean } from '../../basics/statistics.ts';
import { BAR_SHARE, ROW_HEIGHT } from '../charts/row-charts.ts';
import { numberText } from '../text/results.ts';

/** A measure on one side of the partition. Null if no operation has a value. */
type Side = Readonly<Record<'map' | 'lock', string | null>>;

const onlyWrites = ({ lock, map }: Side): boolean => map !== '0' && lock === '0';
const { before, apart } = QUORUM_PHASES;

const en = {
  question: 'Gossip or a quorum: what works in a partition?',
  about:
    `A minority of the nodes is cut off between ${before} s and ${apart} s. ` +
    'An operation counts as done if it finishes within 0.5 s. A lock needs a majority vote, ' +
    'but a leader that is cut off can still grant locks for about 2 s.',
  labels: {
    cutOff: 'cut-off nodes',
    when: 'when',
    operation: 'operation',
    done: 'done, %',
    delayMs: 'latency, ms',
    messages: 'messages per try',
    everywhere: 'on all nodes, %',
    afterHealMs: 'after the heal, ms',
    seconds: 'seconds',
    before: 'before',
    majority: 'majority side',
    minority: 'minority side',
    after: 'after',
    map: 'map write',
    lock: 'lock',
  },
  answer: (majority: Side, minority: Side): string =>
    (onlyWrites(minority) ? "The minority can write but can't lock: it" : 'The minority') +
    ` completes ${minority.map} % of its map writes and ${minority.lock} % of its lock requests. ` +
    `The majority gets ${majority.lock} % of its locks.`,
  cost: (label: string, ...sides: readonly Side[]): string => {
    const [majority, minority] = sides.map(
      ({ lock, map }) => `${map ?? 'unknown'} for a map write and ${lock ?? 'unknown'} for a lock`,
    );
    return (
      `During the partition, "${label}" is ${majority} on the majority side, ` +
      `and ${minority} on the minority side.`
    );
  },
  merged: (merged: number, all: number): string =>
    `A minute after the last write, ${merged} of ${all} writes are on all nodes.` +
    (merged < all ? ' The rest await repair over TCP, which is slow at this loss rate.' : ''),
};

const zh: typeof en = {
  question: 'Gossip 与多数派：网络分区时哪个可用？',
  about:
    `第 ${before} 至 ${apart} 秒，少数节点被隔开。0.5 秒以内算作完成。加锁需要多数票，` +
    '但被隔开的 leader 还能授予约 2 秒的锁。',
  labels: {
    cutOff: '被隔开的节点数',
    when: '时段',
    operation: '操作',
    done: '完成，%',
    delayMs: '延迟，毫秒',
    messages: '每次的消息数',
    everywhere: '到达所有节点，%',
    afterHealMs: '恢复后用时，毫秒',
    seconds: '秒',
    before: '之前',
    majority: '多数一侧',
    minority: '少数一侧',
    after: '之后',
    map: '写入 map',
    lock: '加锁',
  },
  answer: (majority, minority) =>
    (onlyWrites(minority) ? '少数一侧能写入，但不能加锁：' : '少数一侧') +
    `完成了 ${minority.map}% 的写入和 ${minority.lock}% 的加锁。多数一侧完成了 ${majority.lock}% 的加锁。`,
  cost: (label, ...sides) => {
    const [majority, minority] = sides.map(
      ({ lock, map }) => `写入 ${map ?? '未知'}，加锁 ${lock ?? '未知'}`,
    );
    return `分区期间的“${label}”：多数一侧${majority}；少数一侧${minority}。`;
  },
  merged: (merged, all) =>
    `最后一次写入一分钟后，${all} 次写入中有 ${merged} 次到达所有节点。` +
    (merged < all ? '其余的在等待 TCP 修复，在此丢包率下修复很慢。' : ''),
};

export const view: ViewOf<typeof quorum> = {
  experiment: quorum,
  description: 'gossip versus a quorum during a partition: map writes and locks',
  help: `
The shared map uses gossip. Locks use a leader and a majority of at most five
voters, as Raft does. Every second, each side tries both for half a second. A
write completes when all reachable nodes have it. Messages include everything
the map or locks send in that time, even background traffic. "after the heal" is
the time until a side's writes are on all nodes. A packet takes 1 to 20 ms. A
node that is cut off alone can't tell that from being the last survivor of a
power failure.

Examples:
  hearsay sim quorum
  hearsay sim quorum --cut-off 1
  hearsay sim quorum --nodes 3 --chart partition.svg`,
  en,
  zh,
  answer: {
    across: ['when', 'operation'],
    isForAnyMeasure: true,
    text({ meansOf, measure: { digits, key, label } }, lang) {
      const texts = { en, zh }[lang];
      const means = meansOf(key);
      const [majority, minority] = ['majority', 'minority'].map((side) => {
        const meanOf = (kind: string): number =>
          means.find(({ settings: { operation, when } }) => when === side && operation === kind)!
            .mean;
        return { map: numberText(meanOf('map'), digits), lock: numberText(meanOf('lock'), digits) };
      }) as [Side, Side];
      return key === 'done'
        ? texts.answer(majority, minority)
        : texts.cost(label, majority, minority);
    },
  },
  notes({ runs }, lang) {
    const writes = runs.flatMap(({ result }) => result).filter((one) => one.operation === 'map');
    return [
      { en, zh }[lang].merged(writes.filter((one) => one.isEverywhere).length, writes.length),
    ];
  },
  chart({ runs }, lang) {
    const { labels } = { en, zh }[lang];
    const attempts = runs.flatMap(({ result }) => result);
    const cells = Map.groupBy(attempts, ({ operation, side, second }) => operation + side + second);
    const values = Array.from(cells.values(), (same) => {
      const { operation, side, second } = same[0]!;
      const done = mean(same.map(({ delayMs }) => (delayMs === null ? 0 : 100)));
      return { row: `${labels[side]}: ${labels[operation]}`, second, end: second + 1, done };
    });
    const scale = { domain: [0, 100], range: ['#f5d9a0', '#0072b2'], interpolate: 'rgb' };
    const encoding = {
      x: { field: 'second', type: 'quantitative', title: labels.seconds },
      x2: { field: 'end' },
      y: { field: 'row', type: 'nominal', title: null, sort: null, axis: { labelLimit: 0 } },
      color: {
        field: 'done',
        type: 'quantitative',
        title: labels.done,
        scale,
        legend: { orient: 'bottom' },
      },
    };
    const mark = { type: 'bar', height: { band: BAR_SHARE } };
    return { data: { values }, width: 400, height: { step: ROW_HEIGHT }, mark, encoding };
  },
};
