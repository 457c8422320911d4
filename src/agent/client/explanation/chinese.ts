import { chineseUnits, secondsText, wholeDurationText } from '../../../core/quantity-text.ts';
import type { ExplanationTexts, SuspicionStart } from './english.ts';

const start = ({ time, name, by, isOutage }: SuspicionStart): string => {
  const how = by === undefined ? '因有成员报告它死亡而被' : `被 ${by} `;
  return `${time}，${name} ${isOutage ? '在一次大范围失联中被' : how}怀疑`;
};
const troubles = {
  tls: '它的 TLS 证书或签发机构不在有效期内，请续期或校正时钟',
  identity: '它的身份证书不在有效期内，请续期或校正时钟',
  descriptors: '它的进程打开的文件过多，请调高 `ulimit -n` 或排查泄漏',
};
const departure = { left: '离开了集群', evicted: '被管理员移除' };

export const chinese: ExplanationTexts = {
  nameList: (names) => (names.length === 0 ? '另一个成员' : names.join('、')),
  duration: (ms) => chineseUnits(ms < 60_000 ? secondsText(ms) : wholeDurationText(ms)),
  time: (at) => new Date(at).toISOString(),
  recordedBy: (name) => `以下记录来自 ${name}（即“本节点”），从它第一次见到该成员时开始。`,
  neverSuspected: (name, since) =>
    `${since === undefined ? '' : `自 ${since} 起，`}没有记录到对 ${name} 的怀疑。`,
  unsound: (name) =>
    `${name} 不稳定：它仍在运行，但被多个成员反复怀疑。` +
    '请检查它的网络和 CPU。一段时间不被怀疑后，它会恢复稳定。',
  disabled: (name, trouble) => `${name} 无法工作：${troubles[trouble]}。`,
  unrecorded: (name) =>
    `本代理没有记录 ${name} 被怀疑的原因，可能是因为本代理加入较晚。请查看运行更久的代理。`,
  departed: (time, name, how) => `${time}，${name} ${departure[how]}。在此之前的最近一次怀疑：`,
  partition: {
    self: '本节点',
    views: (time, name, deadFor, length, aliveFor) =>
      `从 ${time} 起，${deadFor} 将 ${name} 列为死亡，最长持续 ${length}；` +
      `同一时间，${aliveFor} 认为它存活。`,
    cause: '它一直在运行，但这两边互相连不上，很可能是网络分区。请检查两边之间的连接。',
    causeOrPause:
      '可能是网络分区隔开了这两边，也可能是其中一边被暂停。' +
      '请先在它的日志中查看事件循环是否被阻塞，再检查两边之间的连接。',
  },
  own: {
    reported: (time, by, status, health) =>
      `${time}，${by} 报告本节点${status === 'dead' ? '已死亡' : '可疑'}；本节点作了反驳。` +
      `当时它的健康分数是 ${health}（0 为健康，8 为最差）。`,
    portClosed:
      '它的 TCP 端口拒绝了其他成员的连接。请向所有成员开放或发布该端口。在此之前，' +
      '本节点会告诉它们不要使用 TCP。',
    slow:
      '它的回应没有到达：本进程曾被暂停或缺少 CPU，或者有丢包。如果 `hearsay info` ' +
      '在这里显示有迟到的定时器，就是被暂停或缺少 CPU。',
    repeated: (count) => `最近一小时内发生了 ${count} 次。`,
  },
  outcome: {
    open: (suspicion) => `${start(suspicion)}，至今仍可疑。`,
    refuted: (suspicion, after) => `${start(suspicion)}；${after}后它反驳了怀疑。`,
    withdrawn: (suspicion, after) => `${start(suspicion)}；${after}后本节点撤销了怀疑。`,
    failed: (suspicion, after, isOwn, rejoined) => {
      const by = isOwn ? '本节点' : '另一个成员';
      const instance = rejoined?.isRestarted === true ? '新的实例' : '同一个实例';
      const returned =
        rejoined && `；${rejoined.after === undefined ? '随即' : `又过了 ${rejoined.after}，`}`;
      const back = returned === undefined ? '' : `${returned}它作为${instance}重新加入`;
      return `${start(suspicion)}；${after}后${by}宣布它死亡${back}。`;
    },
    rejoined: (suspicion, after) => `${start(suspicion)}；${after}后它作为新的实例重新加入。`,
    departed: (suspicion, after, how) => `${start(suspicion)}；${after}后它${departure[how]}。`,
  },
  probe: {
    accusers: {
      refused: (names) => `${names} 的连接被拒绝（端口已关闭，或被防火墙拒绝）`,
      gone: (names) => `${names} 在它的地址连到了另一个实例`,
      silence: (names) => `${names} 没有收到回应`,
    },
    ping: (tookMs, rttMs, stream) => {
      const usual =
        rttMs === undefined ? '' : `（平时的往返时间：${rttMs.toFixed(rttMs < 10 ? 2 : 0)} 毫秒）`;
      const text = `本节点的 ping 在 ${Math.round(tookMs)} 毫秒内没有回应${usual}`;
      return `${text}；${STREAMS[stream]}。`;
    },
    noHelper: '没有其他成员可以代为 ping。',
    helpers: (results) => `间接 ping：${results.join('，')}。`,
    helper: {
      gone: (names) => `${names} 连到了另一个实例`,
      refused: (names) => `${names} 的连接被拒绝`,
      silence: (names) => `${names} 没有收到它的回应`,
      none: (names) => `${names} 自己没有回答`,
    },
    separator: '；',
    end: '。',
  },
  conclusion: {
    restarted: '它的进程结束后又重新启动了。请查明它为什么结束。',
    paused: (time, length) =>
      `它报告自己从 ${time} 起暂停了 ${length}。` +
      '请检查它的机器是否卡顿或 CPU 不足，以及它的事件循环是否被阻塞。',
    portClosed: (address) =>
      `它还活着，但到 ${address} 的 TCP 连接被拒绝。请向所有成员开放或发布该端口。`,
    rejected: (address) =>
      `它一直在运行，但到 ${address} 的连接曾被拒绝：防火墙或网络分区隔离了它。` +
      '请检查它与怀疑者之间的网络。',
    reportedDead: '它还活着，但有成员曾与它失联，并将它列为死亡。网络分区结束时会收到这类报告。',
    aliveButCutOff:
      '它还活着，而且代为 ping 的成员也没有回应本节点。很可能是本节点被隔离或缺少 CPU。' +
      '请先检查本节点。',
    aliveButSlow: (after) =>
      `它还活着。至少有 ${after}它被暂停或缺少 CPU，或者发给它的包丢失了。请检查它的 CPU ` +
      '和网络，并确认事件循环没有被阻塞。',
    returnedAfterCut: (after) =>
      '它并没有故障，而且代为 ping 的成员也没有回应本节点。很可能是本节点被隔离或缺少 CPU，' +
      `持续了至少 ${after}。请先检查本节点。`,
    returned: (after) =>
      `它并没有故障。至少有 ${after}它被暂停，或与本节点隔离。请检查它的事件循环是否被阻塞，再检查它的机器，` +
      '以及它与怀疑者之间的网络。',
    refused: (address) =>
      `到 ${address} 的连接被拒绝。请检查它的进程是否仍在运行；` +
      '如果是，则它的 TCP 端口已关闭，或者防火墙把它与怀疑者隔开了。',
    otherKey: (address) =>
      `本节点拒绝了来自 ${address} 的包，因为它们用了另一个密钥，或没有加密。` +
      '请比较两边的密钥：`hearsay keys list`。',
    expired: {
      certificate: (time) =>
        `它的证书已于 ${time} 过期，因此它被隔离。` +
        '请用 `hearsay identity issue` 签发新证书，然后重新加载。',
      until: (time) =>
        `它的密钥或签发机构已于 ${time} 超过信任文件中的 \`until\`，因此它被隔离。` +
        '请推迟 `until`，或换用其他密钥或签发机构。',
    },
    lost: (address) =>
      `它被提前判定为死亡，因为 ${address} 在 \`tuning.lostAfterMs\` 内没有回应多个成员的 ping 和 TCP 连接。` +
      '暂停的进程仍会接受连接，所以请检查它的机器是否断电或断网。',
    lostAndBack:
      '它并未故障，但它的机器在 `tuning.lostAfterMs` 内没有回应 ping 和 TCP 连接：网络中断过，或虚拟机被冻结过。' +
      '如果这种情况很常见，请调大 `tuning.lostAfterMs`。',
    outage: (count) =>
      `包括它在内，有 ${count} 个成员的机器对其余成员的 UDP 和 TCP 都没有回应：它们已宕机，或在网络分区的另一侧。` +
      '请查找它们的共同点，例如所在的可用区。',
    outageEnded: (count) =>
      `包括它在内，曾有 ${count} 个成员同时失联。请检查它们与其余成员之间是否出现过网络分区。`,
    hangs: (name, answered) =>
      `${name} 在任何路径上都没有回应，而 ${answered} 有回应。它的进程挂起了，` +
      '或者它的机器或网络停止了工作。',
    noHelperReplied: '代为 ping 的成员也没有回应。本节点可能被隔离或缺少 CPU。请先检查它。',
  },
  sign: {
    manySuspects: (suspects, members) =>
      `${members} 个成员中有 ${suspects} 个同时被怀疑。与 ${suspects} 个节点同时故障相比，` +
      '更可能是网络分区或本节点的问题。',
    oneAccuser: (by) => `只有 ${by} 怀疑它。请检查这两者之间的网络。`,
    repeated: (name, count, by) =>
      `最近一小时内 ${name} 被怀疑了 ${count} 次` +
      `${by === undefined ? '' : `，每次都是 ${by} 最先怀疑`}。`,
  },
};

const STREAMS = {
  silence: 'TCP 探测也没有回应',
  refused: '它的 TCP 端口拒绝了连接',
  gone: '另一个实例通过 TCP 作了回应',
  open: 'TCP 探测尚无回应',
  untried: '没有尝试 TCP',
};
