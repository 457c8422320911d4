import type { ProbePath } from '../../../membership/contract/events.ts';
import { chineseDuration } from '../../../core/quantity-text.ts';
import { percentText } from '../../../cli/text/quantities.ts';
import type { Formula } from '../../scenario/theory.ts';
import { systemTitle } from '../../designs/system-names.ts';
import { chineseComparison } from './chinese-comparison.ts';
import { chineseFaults } from './chinese-faults.ts';
import { chineseFinding } from './finding-texts.ts';
import { chineseWarnings } from './warning-texts.ts';
import type { SimTexts } from './english.ts';

/** `4 个节点` */
const nodesText = (nodes: number): string => `${nodes} 个节点`;

const formulas: Readonly<Record<Formula, string>> = {
  'ping-ack': '每个节点在每个探测间隔内发送一个 ping 和一个 ack（SWIM，Das 等，2002）',
  flooding:
    '各链路同样快时为 ln n / ln 7 跳，差别很大时最多 1.25 ln n 跳' +
    '（每个节点有 6 到 8 条链路的随机图，Bhamidi 等，2010）',
  'first-probe':
    '一个探测间隔后有节点探测该成员，再过一个间隔探测失败（SWIM，Das 等，2002）；连接关闭时立即探测',
  suspicion:
    '首次怀疑之后，再经过怀疑超时的最小值到最大值；连接被拒绝时更短（Lifeguard，Dadgar 等，2017）',
  heartbeat:
    '最后一次心跳之后的超时；该心跳最多比崩溃早一个间隔，并且需要时间传播（van Renesse 等，1998）',
  push: '2 ln n / 扇出 轮 gossip（Janson，1999），加上种子节点认识所有节点所需的大约一轮',
  'push-pull': '两轮 gossip：第一轮后种子节点认识所有节点，并会回复',
};

const probeResults: Readonly<Record<ProbePath['stream'] | 'unanswered', string>> = {
  silence: '无应答',
  refused: '连接被拒绝',
  gone: '已换成新的实例',
  open: '尚无应答',
  untried: '未尝试',
  unanswered: '自身未回复',
};

function probeText({ helpers, stream, tookMs }: ProbePath): string {
  const indirect = helpers.map(({ met, name }) => `${name} ${probeResults[met ?? 'unanswered']}`);
  const results = [`TCP ${probeResults[stream]}`, ...indirect].join('，');
  return `探测在 ${Math.round(tookMs)} ms 后失败：${results}`;
}

export const chinese: SimTexts = {
  locale: 'zh-CN',
  changes: {
    start: '启动',
    join: '加入',
    crash: '崩溃',
    leave: '离开',
    event: '事件',
    state: '状态写入',
    map: 'map 写入',
    value: '写入的值',
    tags: '标签',
    evict: '驱逐',
    query: '查询',
    slots: '槽迁移',
    failover: '故障转移',
  },
  faults: chineseFaults,
  opinions: {
    alive: '在线',
    unsound: '不稳定',
    suspect: '被怀疑',
    dead: '已失效',
    left: '已离开',
    down: '自身未运行',
    unknown: '未知',
  },
  measures: {
    crashUnreachableMs: '崩溃，全部标为不可达 (ms)',
    crashDetectedMs: '崩溃，首次被怀疑 (ms)',
    eventCopiesPerNode: '事件副本数，节点平均',
    eventCopiesMax: '事件副本数，最多',
    eventHopsPerNode: '事件跳数，节点平均',
    eventHopsMax: '事件跳数，最多',
    eventMissedPercent: '事件漏掉的节点，%',
    mapMissedPercent: 'map 写入漏掉的节点，%',
    valueMissedPercent: '写入的值漏掉的节点，%',
    messagesPerWrite: '每次写入的消息数',
    writeLatencyMedianMs: '写入延迟中位数 (ms)',
    writeLatencyMaxMs: '写入延迟最大值 (ms)',
    failovers: '故障转移次数',
    writeStoredMs: '写入完成 (ms)',
    sendAnsweredMs: '消息得到回复 (ms)',
    lockGrantedMs: '获得锁 (ms)',
    jobDecidedMs: '任务决出执行者 (ms)',
    refusedCalls: '被拒绝的调用',
    missingMembers: '每个列表缺少的成员数',
    staleMembers: '每个列表残留的成员数',
    missingMembersPercent: '缺少的成员，%',
    staleMembersPercent: '残留的成员，%',
    oldestStaleMs: '成员残留最长时间 (ms)',
    stoppedNodes: '停止的节点数',
    separatedMs: '另一侧全部判为离线 (ms)',
    healedMs: '分区恢复用时 (ms)',
    falseSuspicions: '误怀疑次数',
    falseDeaths: '误判失效次数',
    pausedDeaths: '暂停时判定失效次数',
    unsoundMembers: '标记为不稳定的成员数',
    resurrections: '失效成员重现次数',
    updatesQueuedMax: '更新队列最大长度',
    probesPerNodePerSecond: '每秒 ping 和 ack 数',
    messagesPerNodePerSecond: '每秒消息数，节点平均',
    messagesPerSecondMax: '每秒消息数，最忙节点',
    bytesPerNodePerSecond: '每秒字节数，节点平均',
    cpuMsPerNodePerSecond: '每秒 CPU 毫秒数，节点平均',
    bytesBetweenZonesPerSecond: '区域间每秒字节数，总计',
    bytesPerSecondMax: '每秒字节数，最忙节点',
  },
  known: (change, percent) => `${change}，${percent}% 节点得知 (ms)`,
  typical: (change) => `${change}，典型用时 (ms)`,
  unfinished: (change) => `${change}，未完成次数`,
  columns: {
    measure: '指标',
    value: '值',
    mean: '平均',
    confidence: '± 95%',
    theory: '理论',
    median: '中位数',
    p95: 'p95',
    max: '最大',
    runs: '次数',
    nodes: '节点数',
    fanout: '扇出',
    rounds: '轮数',
    loss: '丢包率',
    range: '最小–最大',
    seconds: '秒',
    predicted: '预测',
    live: '真实 agent',
    ratio: '比值',
    change: '变化',
    curve: '得知变化的节点，随时间',
    until: '直到',
    command: '命令',
    calls: '调用次数',
    refused: '被拒绝或失败',
    reasons: '原因',
    detectedAfter: '平均检测时间',
    slowest: '最慢',
    bytesPerSecond: '字节/节点/秒',
    falseDeaths: '误判失效',
  },
  parameters: {
    design: '协议',
    mode: '模式',
    nodes: '节点数',
    fanout: '扇出',
    loss: '丢包率',
    failed: '故障比例',
    rounds: '轮数',
    interval: '每轮间隔 (ms)',
    heartbeatInterval: '心跳间隔 (ms)',
    suspectAfter: '怀疑超时 (ms)',
    deadAfter: '失效超时 (ms)',
    latency: '延迟 (ms)',
    cpu: 'CPU 配额',
  },
  partOf: (part, all) => `${part}/${all}`,
  percent: (fraction) => percentText(fraction).replace(' ', ''),
  system: (name) =>
    ({ Heartbeat: '心跳协议', Rumor: '谣言传播' })[systemTitle(name)] ?? systemTitle(name),
  yes: '是',
  no: '否',
  statistics: '“± 95%”是平均值的置信区间；95% 的运行不超过“p95”；“次数”是发生了该情况的运行数。',
  duration: chineseDuration,
  seconds: (seconds) => `${seconds} 秒`,
  seeds: (first, last) => (first === last ? `随机种子 ${first}` : `随机种子 ${first}–${last}`),
  trace: (hash) => `，轨迹 ${hash}`,
  scenario: (nodes, faults, commands, seconds) =>
    [
      nodesText(nodes),
      `${faults} 个故障`,
      ...(commands === 0 ? [] : [`${commands} 条命令`]),
      `${seconds} 秒`,
    ].join('，'),
  textbookProtocol: '这是心跳协议。测量 hearsay 的协议：--design hearsay',
  logarithmic: '（对数刻度）',
  madeBy: (build) => `由 ${build} 生成：`,

  reasons: {
    noMajority: (voting, masters) =>
      `达不到多数：${masters} 个主节点中只有 ${voting} 个能投票，而至少需要 ${(masters >> 1) + 1} 个。` +
      '因此 PFAIL 不会变为 FAIL，也没有副本能当选。',
    minority: (left, nodes) =>
      `达不到多数：${nodesText(nodes)}只剩 ${left} 个，脑裂处理器会让它们停止。`,
    onlySuspects: '主节点不过半的一侧只能怀疑另一侧，无法判定其失效。',
    healedEarly: (time) => `分区在 ${time}后就恢复了，两侧还没来得及把对方全部判为离线。`,
    restarted: (node, time) =>
      `${node} 在崩溃 ${time}后重启。在超时之前回来的节点不会被判定失效，也不会被接替。`,
    paused: (nodes) => `暂停的节点收不到任何消息。结束时仍在暂停：${nodes}。`,
    cut: (time) =>
      `网络在 ${time}时被切断，之后没有恢复。在时间线中加入 heal，消息才能到达所有节点。`,
    noLock: '有锁或任务未获批准：它需要多数投票节点同意，且没有其他持有者。',
    noWrite: '有写入未能完成，因为确认它的副本太少。',
    noReply: '有消息未得到回复：接收方必须在运行且可达。',
    missed: '如果其他节点都已停止转发，漏掉事件的节点就再也收不到它。',
    ended: (time) =>
      `运行在最后一次变化的 ${time}后结束。增大场景的 untilMs 可以看出是否只是时间不够。`,
    unfinished: '有的运行结束时还没有结果，原因见它在 `hearsay sim run` 中的报告。',
    noCrash: '没有节点崩溃，所以没有时间可测。要测量请加 --crash 1。',
    noSuspicion: '节点未经怀疑就被判定失效时，没有“首次被怀疑”的时间。',
  },

  run: {
    question: '这个场景会给集群带来什么影响？',
    answers: {
      healed: '分区结束后，所有成员列表恢复正确',
      crash: '所有在线节点得知故障',
      leave: '所有其他节点得知有节点离开',
      join: '所有节点得知新节点',
      event: '所有节点收到事件',
      start: '所有节点互相认识',
      state: '所有节点收到状态写入',
      map: '所有节点收到 map 写入',
      value: '所有节点拿到写入的值',
      tags: '所有节点收到新标签',
      evict: '所有节点得知驱逐',
      query: '所有节点收到查询',
      slots: '所有节点得知槽的新主节点',
      failover: '所有在线节点得知副本已接替主节点',
      writeStored: '足够多的副本保存了写入',
      sendAnswered: '消息得到回复',
      lockGranted: '获得锁',
      jobDecided: '到期的任务决出执行者',
      separated: '分区两侧都把对方判为离线',
    },
    answer: (what, median, slowest) =>
      `${what}，用时 ${median}${slowest ? `（中位数），最慢的一次运行用时 ${slowest}` : ''}。`,
    ofSeveral: '场景中有多次这样的变化，每次运行取其中最慢的一次。',
    inSome: (what, some, all) => `${all} 次运行中只有 ${some} 次做到${what}`,
    unanswered: (what, all) => `${what}：${all} 次运行都没有做到。`,
    explanation:
      '“90% 节点得知”是指从变化发生到 90% 的在线节点得知它所用的时间；' +
      '每次运行取最慢的一次变化。',
    typical: '“典型用时”是一次运行中各次变化被所有在线节点得知所用时间的中位数。',
    resurrection: '“失效成员重现”是指已经结束的进程又被某个节点记为在线。',
    churn: {
      answer: (missing, stale) =>
        `节点持续更替时，每个成员列表平均缺少 ${missing} 个在线成员，残留 ${stale} 个失效成员。`,
      replaced: (count) => `第一次运行中更替了 ${count} 个节点。`,
      errors:
        '“缺少”指在线成员在列表中既不是在线也不是被怀疑；“残留”指失效成员仍被记为在线或被怀疑。' +
        '两者都是更替过程后半段的平均值。',
      sampled: (count) => `“加入”“崩溃”“离开”各行最多抽样 ${count} 次更替。`,
      chart: '成员列表的误差如何随时间变化？',
      time: '时间 (ms)',
    },
    powerOff: '“崩溃”各行也包括断电。',
    bytes: (shares) => `各类消息所占字节 (%)：${shares.join('，')}`,
    otherMessages: '其他',
    theory: (measure, formula) => `“${measure}”的理论值：${formulas[formula]}。`,
    contradiction: (isAbove) =>
      `平均值${isAbove ? '高于' : '低于'}该范围。增加 --runs 可以判断是否出于偶然。`,
    violations: (count) => `违反检查项 ${count} 次`,
    checked: (checks) => `检查项：${checks.join('、')}。`,
    unchecked:
      '没有指定检查项，因此只做测量。要查找错误，请在场景中添加 `checks`，或运行 `hearsay sim search`。',
    faults: (types) => `故障：${types.join('、') || '无'}。`,
    round: '轮次',
    ownMeasures: (runs) =>
      `${runs > 1 ? `${runs} 次运行的平均值。` : ''}--csv 包含每一轮，下表为最后一轮。`,
    violation: (checker, node) => `${node} 违反 ${checker}`,
    moreViolations: (count) => `另有 ${count} 次：用 --json 查看全部`,
    comparison: (runs) => `预测值与 ${runs} 次真实 agent 运行的对比（中位数）`,
    comparisonExplanation: '“最小–最大”是各次模拟运行的范围；“!”表示真实 agent 超出该范围。',
    busy: (load, cores) => `这台机器很忙（${cores} 个核，负载 ${load}），因此真实 agent 更慢。`,
    spreadChart: {
      title: '节点多快得知变化？',
      caption:
        '得知变化的在线节点比例，每次运行取最慢的一次变化。' +
        '线：各次运行的中位数。色带：从最快到最慢的一次运行。',
      seconds: '变化发生后的时间（秒）',
      nodes: '已得知的节点 (%)',
    },
    detectionChart: {
      title: '节点在什么时候得知崩溃？',
      caption: '每个柱是在该时间把崩溃节点判定为失效的节点比例，汇总所有崩溃和所有运行。',
      seconds: '崩溃后的时间（秒）',
      nodes: '节点 (%)',
    },
  },

  finding: chineseFinding,
  warnings: chineseWarnings,
  sweep: {
    designQuestion: '各协议有什么差别？',
    question: (parameters) => `${parameters.join('、')} 会带来什么影响？`,
    spread: '数值为各随机种子的平均值 ± 95% 置信区间。',
    cells: (measure) => `表中是“${measure}”；可用 --measure 选择其他指标。`,
    oneRun: '每组设置只运行了一次。加上 --runs 10 可得到平均值和置信区间。',
    medians: '线：各次运行的中位数。',
    theory: (measure, formula, hasOffset) =>
      `“${measure}”的理论值：${formula}${hasOffset ? '，再加一个常数，因此只能预测斜率' : ''}。`,
    slopeOnly: '理论值（仅斜率）',
    starred: '* 来自模型，而非逐包模拟。',
    unmeasured: (measure) => `没有一次运行得到“${measure}”的值。`,
    uncounted: (measure, count, all) =>
      `${all} 次运行中有 ${count} 次没有得到“${measure}”的值，未计入平均值。`,
    missing: (missing, all) => `${all} 次运行中缺少 ${missing} 次。`,
    violations: (count, first, settings) =>
      `违反检查项：${count} 次。第一次是 ${first}（${settings}）。`,
    lineChart: {
      title: (measure, parameter) => `${measure}，随 ${parameter} 变化`,
      caption: (marks) =>
        '线：平均值。' +
        (marks.has('band') ? '色带：95% 置信区间。' : '') +
        (marks.has('model') ? '空心点：来自模型，而非逐包模拟。' : '') +
        (marks.has('theory') ? '点线：理论值。' : '') +
        (marks.has('slope') ? '点线：理论斜率，已平移到各自的实测线上。' : '') +
        (marks.has('partial') ? '分数表示有多少次运行得到了结果；全无结果的点标在图的上方。' : ''),
    },
    heatMap: {
      title: (measure) => `${measure}，颜色深浅表示大小`,
      caption: '每一格是各随机种子的平均值，颜色越深数值越大。',
    },
    comparisonChart: {
      title: '各设置对比',
      caption: '柱：各随机种子的平均值。细线：95% 置信区间。每个指标使用各自的刻度。',
    },
  },

  comparison: chineseComparison,

  advise: {
    question: '我的集群该用什么设置？',
    cluster: (nodes, percent, rttMs) =>
      `${nodesText(nodes)}，丢包率 ${percent}，往返时间 ${rttMs} ms`,
    paste: (file) => `用于 ${file}`,
    young: '这些节点只运行了 30 秒，如同刚重启。几分钟后它们对间隔的估计更准，检测会快几秒。',
    orInCode: '，或 joinCluster({ tuning: { … } })',
    knobs: { probeIntervalMs: '探测间隔', nodeTimeoutMs: '节点超时', phiThreshold: '阈值' },
    measured: (bytes, slowest, runs) =>
      (slowest === null
        ? '部分成员几分钟后仍不知道机器失效'
        : `在 ${runs} 次运行中最慢的一次，所有成员在 ${slowest}后得知机器失效`) +
      `，每个节点每秒发送 ${bytes} 字节。`,
    confirmed: (kept, runs, seconds) =>
      `另用新的随机种子运行 ${runs} 次，其中 ${kept} 次不超过 ${seconds} 秒。`,
    choice: '标记的是建议值。更大的值可能通过少数几次运行，但运行次数多了就会超出限制。',
    possible: (knob, value) => `请把${knob}设为 ${value}。这样，`,
    tooSlow: (seconds, knob, floor) =>
      `无法满足：即使${knob}低至 ${floor}，也不能在 ${seconds} 秒内检测到。此时，`,
    keepsLimits: '满足限制',
    floors: {
      probeIntervalMs: '搜索的下限是 50 ms 或 1.3 倍往返时间，因为应答必须在一个间隔内到达。',
      nodeTimeoutMs: '搜索的下限是 500 ms 或 2.5 倍往返时间，因为应答必须在超时的一半之内到达。',
      phiThreshold: '搜索的下限是 5，因为 Cassandra 不接受更低的阈值。',
    },
    tight: '这样留给应答的时间不到往返时间的三倍，繁忙的成员很容易被怀疑。',
    falseDeaths: (count) => `注意：这些运行中，健康成员被误判失效 ${count} 次。`,
    tooCostly: (bytes) => `无法满足：每秒 ${bytes} 字节不够用。使用下面标出的设置，`,
    chart: {
      title: (nodes) => `${nodesText(nodes)}的检测时间与流量`,
      caption: '每个点是一种设置。大的点是建议值，虚线是你给出的限制。',
      bytes: '每个节点每秒发送的字节数',
      seconds: '最慢的检测时间（秒）',
    },
  },

  show: {
    question: (member) => `其他节点怎么看 ${member}？`,
    title: (member) => `其他节点对 ${member} 的看法`,
    more: (viewers) => ` 等 ${viewers + 1} 个`,
    summary: (member, viewers, suspecting, dead) =>
      suspecting + dead === 0
        ? `没有节点怀疑过 ${member}，也没有节点判定它失效。`
        : `其他 ${viewers} 个节点中，${suspecting} 个怀疑过 ${member}，${dead} 个曾判定它失效。`,
    blank: '（空白）',
    suspected: (node, member, path) =>
      `${node} 怀疑 ${member}${path === undefined ? '' : `：${probeText(path)}`}`,
    dead: (node, member) => `${node} 判定 ${member} 失效`,
    event: {
      question: (event) => `事件 ${event} 是怎样到达各节点的？`,
      summary: (reached, all, time) =>
        reached === 0
          ? '事件没有到达其他节点。'
          : `事件在 ${time}内到达了其他 ${all} 个节点中的 ${reached} 个。`,
      published: (event, publisher, time) => `事件 ${event}，由 ${publisher} 在 ${time} 发布`,
      missing: (nodes) => `没有收到该事件的节点：${nodes.join('，')}`,
      columns: { afterMs: '用时 (ms)', node: '节点', from: '来自', hops: '跳数', copies: '副本数' },
      chart: {
        caption: '每个点表示一个节点收到第一份副本的时间，连线来自发送方。',
        nodes: '已收到事件的节点数',
      },
    },
    chart: {
      caption: '每一行是一个节点。虚线是场景中的故障。',
      viewer: '观察者',
      seconds: '秒',
    },
  },
};
