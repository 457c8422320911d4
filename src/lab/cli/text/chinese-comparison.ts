import type { englishComparison } from './english-comparison.ts';

export const chineseComparison: typeof englishComparison = {
  to: ' 至 ',
  answer: {
    failures: { 'power-off': '断电', crash: '崩溃' },
    alone: (failure, design, seconds) => `${design} 发现${failure}需要 ${seconds} 秒。`,
    leaders: (failure, first, seconds, rest, later) =>
      `${first.join('、')} 发现${failure}最快，需要 ${seconds} 秒${first.length > 1 ? '，彼此难分高下' : ''}；` +
      `${rest.length === 1 ? `${rest[0]} ` : '其余协议'}需要 ${later} 秒。`,
    unclear: (failure, seconds, runs) =>
      `各协议发现${failure}需要 ${seconds} 秒，${runs} 次运行还分不出高下。`,
    once: (failure, ends) =>
      `发现${failure}的用时从 ${ends.map(([design, seconds]) => `${seconds} 秒（${design}）`).join('到 ')}。`,
    oneRun: '只运行一次还分不出高下。',
    ahead: (design) => `目前每次都是 ${design} 最快，可增大 --runs 加以确认。`,
    none: (failure, seconds) => `没有协议能在 ${seconds} 秒内可靠地发现${failure}。`,
  },
  head: (nodes, runs) =>
    `模拟 ${nodes} 个节点，${runs === 1 ? '运行 1 次' : `取 ${runs} 次运行的中位数`}。时间单位：秒。`,
  ranges: '各次运行的最小值和最大值。范围重叠时，差异可能只是随机波动。',
  columns: {
    design: '协议',
    crash: '崩溃',
    power: '断电',
    join: '加入',
    deaths: '误判',
    split: '分区',
    merged: '合并',
  },
  meanings: {
    crash: '所有节点停止使用崩溃进程的用时（Akka 为标记不可达，其余为判定失效）',
    power: '所有节点停止使用断电机器的用时',
    join: '所有节点得知新成员的用时',
    deaths:
      '十分之一的节点消息被扣留、定时器照常运行（不同于进程暂停）时，健康节点把另一个健康节点判为失效的次数',
    split: '网络分区后，两侧都把对方判为失效的用时',
    merged: '分区结束后，恢复为一个集群的用时',
  },
  observed: (seconds) => `（观察 ${seconds} 秒）`,
  size: (nodes) => `n=${nodes}`,
  traffic: '平静的 n 节点集群中，每个节点每秒为成员协议发送的字节数',
  unmeasured: '未测得：节点已停止，或运行缺失、出错',
  rate: (design, deaths) => `${design}：每分钟误判 ${deaths} 次。`,
  formed: (times) => `新集群形成所需秒数：${times.join('，')}。`,
  models:
    '其他系统均为 hearsay 实现的模型，除注明外使用默认设置；与真实集群的对照见 docs/lab/systems.md。',
  realSerf: '真实的 Serf 合并得更快，暂停其进程也不会造成误判。',
  realRedis: '真实的 Redis 合并用时是模型的二到四倍。',
  resolver: (seconds) =>
    `这里的 Akka 启用了默认关闭的脑裂解决器，${seconds} 秒后移除断电的机器；` +
    '不启用则不会移除或停止任何节点。',
  oldAkka:
    'hearsay 0.6 及更早版本保存的运行没有记录 Akka 何时停止使用故障节点，' +
    '因此不计入它的崩溃和断电用时。重新运行对比即可测得。',
  stopped: (design, nodes) => `${design}：分区期间有 ${nodes} 个节点停止运行。`,
  unfinished: (design, column, count, runs) =>
    `${design}（${column}）：${runs} 次运行中有 ${count} 次未完成。`,
  aborted: (runs) => `${runs} 次运行因出错而提前结束，按未完成计。`,
  summary: {
    undetected: (design) => `${design}：运行结束时，仍有节点把断电的机器列为成员。`,
    bytes: (bytes, nodes) => `平静的 ${nodes} 节点集群中，每个节点每秒发送 ${bytes} 字节。`,
  },
  overview: '各协议对比',
  charts: {
    lines: '灰线表示各次运行的最小值到最大值；灰线重叠时，差异可能只是随机波动。',
    kinds: { median: '中位数', unfinished: '未完成' },
    seconds: '秒',
    axis: (label, seconds) => `${label}（观察 ${seconds} 秒）`,
    power: {
      title: '所有节点多久停用断电的机器？',
      caption: '机器不再有任何响应。灰线表示各次运行的最小值到最大值。',
    },
    crash: {
      title: '所有节点多久停用崩溃的进程？',
      caption: '机器仍会拒绝连接，有些协议会利用这一点。',
    },
    join: {
      title: '所有节点多久得知新成员？',
      caption: '一个节点加入正在运行的集群。',
    },
    start: {
      title: '新集群多久形成？',
      caption: '所有节点同时启动，使用同一个种子节点。',
    },
    traffic: {
      title: '每个节点发送多少数据？',
      caption: '平静的集群。各协议都计入 hearsay 的消息信封和连接握手，不含 IP、UDP 和 TCP 头部。',
      nodes: '节点数',
      bytes: '每秒字节数',
    },
    deaths: {
      title: '消息被扣留会造成误判吗？',
      caption:
        '测量误判时，十分之一的节点的消息每次被扣留 32 秒，定时器照常运行，这不同于进程暂停。',
      rate: '每分钟次数',
    },
    partition: {
      title: '网络分区时会发生什么？',
      caption: '三分之一的节点被隔离 90 秒。图中为中位数。',
      seconds: '分区开始后的时间（秒）',
      heals: '网络恢复',
      merged: (seconds) => `${seconds} 秒后合并`,
      stopped: (nodes) => `${nodes} 个节点已停止`,
      phases: {
        unaware: '另一侧仍在线或被怀疑',
        separate: '两侧各自运行',
        apart: '仍然分离',
        merged: '一个集群',
      },
    },
  },
};
