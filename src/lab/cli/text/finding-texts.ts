/** The sentences that state a result. A subject is a singular noun phrase. */

/** A value of the measure, and the settings that gave it. */
export interface Point {
  readonly settings: string;
  readonly value: string;
}

type Texts = readonly string[];

export const englishFinding = {
  /** By measure. Others go by their label. */
  subjects: {
    rounds: 'the number of rounds',
    timeMs: 'the time to converge',
    messagesPerNode: 'the number of messages per node',
    bytesPerNode: 'the number of bytes per node',
    bytesPerNodePerSecond: 'the traffic per node in bytes/s',
    cpuMsPerNode: 'the CPU time per node in ms',
    cpuMsPerNodePerSecond: 'the CPU time per node in ms/s',
    bytesBetweenZonesPerSecond: 'the traffic between zones in bytes/s',
    residue: 'the share of nodes that miss the rumor',
    firstSuspectedMs: 'the time to the first suspicion',
    allDeadMs: 'the time until all nodes declare a failed node dead',
    crashKnown100Ms: 'the time until all nodes declare a failed node dead',
    joinKnown100Ms: 'the time until all nodes see a join',
    startKnown100Ms: 'the time until all nodes know each other',
    eventKnown100Ms: 'the time until all nodes have an event',
    healedMs: 'the time to merge after a partition',
    falseSuspicionsPerNodeHour: 'the rate of false suspicions per node-hour',
    falseDeathsPerNodeHour: 'the rate of false deaths per node-hour',
    agreedMs: 'the time until all lists agree',
    slotKnownMs: 'the time until all nodes see a slot move',
    replicaKnownMs: 'the time until all nodes see a failover',
    writingBytesPerSecond: 'the traffic of a writing node in bytes/s',
    staleMembers: 'the number of dead members in a list',
    missingMembers: 'the number of live members that a list lacks',
    staleMembersPercent: 'the share of stale members',
    missingMembersPercent: 'the share of missing members',
    error: 'the error in percent',
    push: 'the percentage of peers that get a block by push',
  } as Readonly<Record<string, string>>,
  quoted: (label: string) => `"${label}"`,
  question: (subject: string, names: Texts) =>
    names.length > 0
      ? `How does ${subject} depend on ${listed(names.map(settingSubject))}?`
      : `What is ${subject} in this simulation?`,
  rangeQuestion: (subject: string) => `How much does ${subject} vary with the settings?`,
  value: (subject: string, value: string, isMean: boolean, settings: string) =>
    sentence(`${subject} is ${value}${isMean ? ' on average' : ''}${settings && ` (${settings})`}`),
  range: (subject: string, least: Point, most: Point) =>
    sentence(
      `${subject} ranges from ${least.value} (${least.settings}) ` +
        `to ${most.value} (${most.settings})`,
    ),
  noDifference: (subject: string, span: string) =>
    `These runs show no clear difference in ${subject} (${span}).`,
  /** Follows a range whose ends could be equal. */
  maybeNoise: (subject: string, needsRuns: boolean): string =>
    needsRuns
      ? `With so few runs, there is no clear difference in ${subject}. Raise --runs.`
      : `The runs vary so much that there is no clear difference in ${subject}.`,
  /** Follows the widest of several ranges. */
  narrowest: (settings: string, span: string) => `The gap is narrowest with ${settings} (${span}).`,
  unknown: (subject: string) =>
    sentence(`${subject} is unknown, because no run finished within its time limit`),
  /** Limits a sentence to some settings, if there are any. */
  at: (settings: string, text: string) =>
    settings ? `With ${settings}, ${text.charAt(0).toLowerCase()}${text.slice(1)}` : text,
  /** `sign` is 0 if the series don't share a clear direction. `span` may lack its end. */
  direction: (subject: string, sign: number, name: string, span: Texts, changes: Texts) =>
    `As ${settingSubject(name)} ${span.length > 1 ? 'goes' : 'grows'} from ${span.join(' to ')}, ` +
    `${subject} ${['falls', 'changes', 'rises'][sign + 1]} ${listed(changes)}.`,
  upTo: (settings: string, end: string) => `${settings}, up to ${end}`,
  change: (from: string, to: string, settings: string) =>
    `from ${from} to ${to}${settings && ` (${settings})`}`,
  /** Two places enclose a turn that the runs can't locate exactly. */
  turn: (isPeak: boolean, places: Texts, subject = 'it') =>
    sentence(
      `${subject} ${isPeak ? 'rises' : 'falls'} until ` +
        `${places.length > 1 ? 'somewhere between ' : ''}${listed(places)}, ` +
        `and then ${isPeak ? 'falls' : 'rises'}`,
    ),
  noTurn: (sign: number, subject = 'it') =>
    sentence(
      sign === 0
        ? `${subject} shows no clear trend`
        : `${subject} ${sign < 0 ? 'falls' : 'rises'}, with no clear turn`,
    ),
  enoughFanout: (fanout: number) => `A fanout of ${fanout} already gives most of that drop.`,
  unclear: (settings: Texts, isAll: boolean) =>
    `${isAll ? 'Any' : `With ${settings.join(' or ')}, any`} change could be noise.`,
  growth: (factor: 2 | 10, effects: readonly string[], dependsOn: readonly string[]) =>
    `${factor === 2 ? 'Twice' : 'Ten times'} as many agents ` +
    listed(effects).replaceAll(/(,| and) need /g, '$1 ') +
    (dependsOn.length > 0 ? `, depending on ${listed(dependsOn)}.` : '.'),
  /** These two are about rounds if they have no subject. */
  logarithmic: (amount: string, subject?: string) =>
    subject === undefined
      ? `need about ${amount} more round${amount === '1' ? '' : 's'}`
      : `add about ${amount} to ${subject}`,
  power: (factor: string, subject?: string) =>
    subject === undefined
      ? `need about ${factor} times as many rounds`
      : `multiply ${subject} by about ${factor}`,
  given: (effect: string, settings: string) => `${effect} with ${settings}`,
};

export const chineseFinding: typeof englishFinding = {
  subjects: {
    rounds: '所需轮数',
    timeMs: '收敛用时',
    messagesPerNode: '每个节点的消息数',
    bytesPerNode: '每个节点的字节数',
    bytesPerNodePerSecond: '每个节点每秒的字节数',
    cpuMsPerNode: '每个节点的 CPU 毫秒数',
    cpuMsPerNodePerSecond: '每个节点每秒的 CPU 毫秒数',
    bytesBetweenZonesPerSecond: '每秒跨区的字节数',
    residue: '未得知谣言的节点比例',
    firstSuspectedMs: '首次怀疑的用时',
    allDeadMs: '所有节点判定故障节点死亡的用时',
    crashKnown100Ms: '所有节点判定故障节点死亡的用时',
    joinKnown100Ms: '所有节点得知新节点加入的用时',
    startKnown100Ms: '所有节点互相认识的用时',
    eventKnown100Ms: '所有节点收到事件的用时',
    healedMs: '分区后重新合并的用时',
    falseSuspicionsPerNodeHour: '每节点每小时的误怀疑次数',
    falseDeathsPerNodeHour: '每节点每小时的误判次数',
    agreedMs: '所有列表达成一致的用时',
    slotKnownMs: '所有节点得知槽迁移的用时',
    replicaKnownMs: '所有节点得知故障转移的用时',
    writingBytesPerSecond: '写入时每个节点每秒的字节数',
    staleMembers: '每个列表中残留的已死成员数',
    missingMembers: '每个列表缺少的存活成员数',
    staleMembersPercent: '残留成员的比例',
    missingMembersPercent: '缺失成员的比例',
    error: '误差（%）',
    push: '靠推送得到区块的节点百分比',
  },
  quoted: (label) => `“${label}”`,
  question: (subject, names) =>
    names.length > 0 ? `${subject}如何随${names.join('、')}变化？` : `${subject}是多少？`,
  rangeQuestion: (subject) => `不同设置下，${subject}相差多少？`,
  value: (subject, value, isMean, settings) =>
    `${subject}${isMean ? '平均' : ''}为 ${value}${settings && `（${settings}）`}。`,
  range: (subject, least, most) =>
    `${subject}最低为 ${least.value}（${least.settings}），最高为 ${most.value}（${most.settings}）。`,
  noDifference: (subject, span) => `在这些运行中，${subject}没有明显差别（${span}）。`,
  maybeNoise: (subject, needsRuns) =>
    needsRuns
      ? `运行次数太少，看不出${subject}是否真有差别。请增大 --runs。`
      : `各次运行的波动很大，看不出${subject}是否真有差别。`,
  narrowest: (settings, span) => joinedSeconds(`${settings} 时差距最小（${span}）。`),
  unknown: (subject) => `没有一次运行在时限内完成，因此无法得知${subject}。`,
  at: (settings, text) => (settings ? joinedSeconds(`${settings} 时，${text}`) : text),
  direction: (subject, sign, name, span, changes) =>
    joinedSeconds(`${name}从 ${span.join(' 增加到 ')} ${span.length > 1 ? '' : '增加'}时，`) +
    joinedSeconds(`${subject}${['下降', '的变化', '上升'][sign + 1]}：${changes.join('，')}。`),
  upTo: (settings, end) => `${settings}，直到${end}`,
  change: (from, to, settings) => `从 ${from} 到 ${to}${settings && `（${settings}）`}`,
  turn: (isPeak, places, subject = '它') =>
    `${subject}先${isPeak ? '升后降' : '降后升'}，转折点` +
    (places.length > 1 ? `在${places.join(' 与')} 之间。` : `为${places[0]}。`),
  noTurn: (sign, subject = '它') =>
    `${subject}${['总体下降，没有明确的拐点', '没有明显趋势', '总体上升，没有明确的拐点'][sign + 1]}。`,
  enoughFanout: (fanout) => `扇出为 ${fanout} 时已达到大部分降幅。`,
  unclear: (settings, isAll) =>
    `${isAll ? '这些' : `其中 ${settings.join('、')} 的`}变化可能只是随机波动。`,
  growth: (factor, effects, dependsOn) =>
    `节点数增加到${factor === 2 ? '两' : '十'}倍，${effects.join('，')}` +
    (dependsOn.length > 0 ? `，具体取决于${dependsOn.join('、')}。` : '。'),
  logarithmic: (amount, subject) =>
    subject === undefined ? `大约多用 ${amount} 轮` : `${subject}大约增加 ${amount}`,
  power: (factor, subject = '所需轮数') => `${subject}约为原来的 ${factor} 倍`,
  given: (effect, settings) => `${effect}（${settings}）`,
};

/** The name of a setting as a singular noun phrase. */
function settingSubject(name: string): string {
  if (name === 'failed') return 'the share of failed nodes';
  if (name.length === 1) return name;
  if (/^[a-z -]+ (rate|length|time|share)$/.test(name)) return `the ${name}`;
  if (!/^[a-z]+$/.test(name)) return `"${name}"`;
  return /[^s]s$/.test(name) ? `the number of ${name}` : `the ${name}`;
}

/** A number needs a space before the next Chinese word, but its unit 秒 doesn't. */
function joinedSeconds(text: string): string {
  return text.replaceAll(/秒 (?=[增时到])/g, '秒');
}

function sentence(text: string): string {
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}.`;
}

/** `a`, `a and b`, `a, b and c`. */
export function listed(items: readonly string[]): string {
  return [items.slice(0, -1).join(', '), items.at(-1)].filter(Boolean).join(' and ');
}
