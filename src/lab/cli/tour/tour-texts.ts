/** The words of the tour. A result only reports figures, so it stays true if its claim fails. */
import type { StopName, STOPS } from './stops.ts';

export interface StopTexts<F extends PropertyKey = string> {
  readonly claim: string;
  /** Times and sizes have their unit. A figure without a value is empty. */
  result(figures: Readonly<Record<F, string>>): string;
}

type AllStops = { readonly [N in StopName]: StopTexts<keyof (typeof STOPS)[N]['figures']> };

const after = (time: string): string => (time ? `comes after ${time}` : 'never comes');
const afterZh = (time: string): string => (time ? `在 ${time}后出现` : '始终没有出现');

const english: AllStops = {
  discovery: {
    claim: 'Discovery takes about log N rounds.',
    result: (f) =>
      'This is the textbook protocol, not hearsay: each agent starts with two random peers, ' +
      'and pushes its table to three per round. ' +
      `Ten agents find each other in ${f.small} rounds, ` +
      `100 in ${f.medium}, and 1,000 in ${f.large}.`,
  },
  fanout: {
    claim: 'A larger fanout helps, with diminishing returns.',
    result: (f) =>
      `News reaches 1,000 nodes in ${f.one} rounds if each tells one peer per round. ` +
      `That becomes ${f.two} with two peers, ${f.four} with four, and ${f.eight} with eight.`,
  },
  'push-pull': {
    claim: 'Push, pull and push-pull send 1, 2 and 3 messages per exchange; push-pull is fastest.',
    result: (f) =>
      `An entry reaches 100 nodes in ${f.push} rounds with push, ${f.pull} with pull, ` +
      `and ${f.both} with push-pull.`,
  },
  faults: {
    claim: "Lost messages and failed nodes slow the news, but don't stop it.",
    result: (f) =>
      `News reaches 1,000 nodes in ${f.healthy} rounds. With 30 % of the messages lost and ` +
      `30 % of the nodes down, it reaches all others in ${f.both} rounds.`,
  },
  load: {
    claim:
      "With SWIM, a node's load doesn't grow with the cluster; with heartbeat tables, it does.",
    result: (f) =>
      `With SWIM (hearsay), an idle node sends ${f.swimSmall} among 10 nodes and ` +
      `${f.swimLarge} among 100. Whole heartbeat tables take ${f.tablesSmall} and ` +
      `${f.tablesLarge}.`,
  },
  timeouts: {
    claim: 'Shorter timeouts detect failures sooner, and cause false alarms.',
    result: (f) =>
      'This is the textbook heartbeat protocol. ' +
      `At 30 % loss, a 1.5 s timeout detects a crash in ${f.shortMs}, with ${f.shortAlarms} ` +
      `false suspicions per node-hour. With a 5 s timeout, detection takes ${f.longMs}, with ` +
      `${f.longAlarms} false suspicions. A suspect is declared dead after twice the timeout.`,
  },
  rumors: {
    claim: 'Rumors are cheap but can miss nodes; anti-entropy repairs that.',
    result: (f) =>
      `A rumor that dies out costs ${f.rumorMessages} messages per node, and misses ` +
      `${f.rumorResidue} % of 1,000 nodes (the residue). The same runs then continue with three ` +
      `rounds of anti-entropy, which leave ${f.repairResidue} % without the news, and bring ` +
      `the cost to ${f.repairMessages} messages per node.`,
  },
  sync: {
    claim:
      'Incremental sync costs what differs, not what is stored. ' +
      "With many differences, Cassandra's digests are cheaper.",
    result: (f) =>
      `hearsay's rateless sync finds 10 differences in ${f.small} among 1,000 entries, and in ` +
      `${f.large} among 10,000, where Cassandra's three-way exchange takes ${f.threeWay} and a ` +
      `full copy ${f.full}. For 100 differences, hearsay needs ${f.changed}, and Cassandra ` +
      `${f.threeWayChanged}, because it sends only one digest per node, and there are 100.`,
  },
  quorum: {
    claim: 'Gossip keeps working down to the last node, where a quorum, as in Raft, stops.',
    result: (f) =>
      `A node that has lost its four peers (the minority side) completes ${f.writes} % of its ` +
      `gossiped writes, and ${f.locks} % of its lock requests, which need a quorum. ` +
      'When the network heals after 30 s, ' +
      `${f.everywhere} % of those writes reach all nodes` +
      (f.afterHealMs ? `, which takes ${f.afterHealMs} on average.` : '.') +
      (f.locks === '0' ? '' : ' A node that was the leader grants locks until its lease ends.'),
  },
  zones: {
    claim: 'Zones cut the traffic between zones, and a quiet cluster syncs less often.',
    result: (f) =>
      `Two zones of 20 nodes exchange ${f.off}, or ${f.on} if nodes prefer their own. ` +
      `A node syncs ${f.firstSyncs} times in the first minute, and ${f.lastSyncs} in the fifth.`,
  },
  redis: {
    claim: 'Redis Cluster needs a majority to turn PFAIL into FAIL.',
    result: (f) =>
      `If one of three masters fails, FAIL ${after(f.majorityFailedMs)}. If two fail, ` +
      `PFAIL ${after(f.minoritySuspectedMs)}, and FAIL ${after(f.minorityFailedMs)}.`,
  },
  fabric: {
    claim: 'Hyperledger Fabric pushes a block to most peers, and the rest pull it.',
    result: (f) =>
      `With Fabric's default fanout of 3, ${f.push} % of the peers get a block by push, ` +
      `${f.pull} % by pull, and ${f.missed} % miss it.`,
  },
};

const chinese: AllStops = {
  discovery: {
    claim: '节点互相发现大约需要 log N 轮。',
    result: (f) =>
      '这里测的是教科书式的协议，而不是 hearsay：' +
      `每个节点起初认识 2 个随机节点，每轮把整张表推给 3 个。10 个节点需要 ${f.small} 轮，` +
      `100 个需要 ${f.medium} 轮，1,000 个需要 ${f.large} 轮。`,
  },
  fanout: {
    claim: '扇出越大传播越快，但收益递减。',
    result: (f) =>
      `每轮告诉 1 个节点时，消息传遍 1,000 个节点需要 ${f.one} 轮；` +
      `告诉 2、4、8 个时，分别需要 ${f.two}、${f.four}、${f.eight} 轮。`,
  },
  'push-pull': {
    claim: '推、拉、推拉每次分别需要 1、2、3 条消息，其中推拉收敛最快。',
    result: (f) =>
      `一条数据传遍 100 个节点，推需要 ${f.push} 轮，拉 ${f.pull} 轮，推拉 ${f.both} 轮。`,
  },
  faults: {
    claim: '丢包和节点故障会拖慢传播，但不会使它停止。',
    result: (f) =>
      `消息传遍 1,000 个节点需要 ${f.healthy} 轮。` +
      `丢包 30% 且 30% 的节点宕机时，传遍其余节点需要 ${f.both} 轮。`,
  },
  load: {
    claim: '集群变大时，SWIM 的单节点负载不变，整表心跳则不然。',
    result: (f) =>
      `使用 SWIM（hearsay），10 个节点时每个空闲节点的流量为 ${f.swimSmall}，` +
      `100 个时为 ${f.swimLarge}。整表心跳分别为 ${f.tablesSmall} 和 ${f.tablesLarge}。`,
  },
  timeouts: {
    claim: '超时越短，故障发现越快，误报也越多。',
    result: (f) =>
      '这里测的是教科书式的心跳协议。' +
      `丢包 30% 时，1.5 秒的超时在 ${f.shortMs}后发现崩溃，每节点每小时误怀疑 ` +
      `${f.shortAlarms} 次；5 秒的超时需要 ${f.longMs}，误怀疑 ${f.longAlarms} 次。` +
      '达到两倍超时后，被怀疑的节点才被判定死亡。',
  },
  rumors: {
    claim: '谣言传播开销小，但可能漏掉节点；反熵可以补上。',
    result: (f) =>
      `会停止的谣言每节点发送 ${f.rumorMessages} 条消息，在 1,000 个节点中漏掉 ${f.rumorResidue}%（残留）。` +
      `同一批运行再做三轮反熵后，还剩 ${f.repairResidue}% 没有收到，每节点共发送 ${f.repairMessages} 条消息。`,
  },
  sync: {
    claim: '增量同步的开销取决于差异的多少，而不是数据量；差异很多时，Cassandra 的摘要更省。',
    result: (f) =>
      `hearsay 的 rateless 同步在 1,000 条数据中找出 10 处差异需要 ${f.small}；在 10,000 条中需要 ${f.large}，` +
      `Cassandra 的三次交换需要 ${f.threeWay}，全量发送需要 ${f.full}。` +
      `有 100 处差异时，hearsay 需要 ${f.changed}，Cassandra 需要 ${f.threeWayChanged}，` +
      '因为它只为每个节点发送一条摘要，而节点只有 100 个。',
  },
  quorum: {
    claim: '只剩一个节点时 gossip 仍能工作，Raft 这样的多数派协议则会停止。',
    result: (f) =>
      `与其余四个节点失联的节点（少数一侧）完成了 ${f.writes}% 的 gossip 写入，` +
      `以及 ${f.locks}% 的加锁请求，后者需要多数票。` +
      `30 秒后网络恢复，这些写入有 ${f.everywhere}% 到达所有节点` +
      (f.afterHealMs ? `，平均用时 ${f.afterHealMs}。` : '。') +
      (f.locks === '0' ? '' : '如果它原本是 leader，在租约到期前仍能授予锁。'),
  },
  zones: {
    claim: '按可用区传播能减少跨区流量，空闲的集群同步得更少。',
    result: (f) =>
      `两个各有 20 个节点的可用区之间的流量为 ${f.off}，优先选择本区后为 ${f.on}。` +
      `每个节点第一分钟同步 ${f.firstSyncs} 次，第五分钟同步 ${f.lastSyncs} 次。`,
  },
  redis: {
    claim: 'Redis Cluster 需要多数主节点同意，才能把 PFAIL 变为 FAIL。',
    result: (f) =>
      `三个主节点中一个故障时，FAIL ${afterZh(f.majorityFailedMs)}。两个故障时，` +
      `PFAIL ${afterZh(f.minoritySuspectedMs)}，FAIL ${afterZh(f.minorityFailedMs)}。`,
  },
  fabric: {
    claim: 'Hyperledger Fabric 把区块推送给大多数节点，其余节点自己拉取。',
    result: (f) =>
      `默认扇出为 3：${f.push}% 的节点靠推送得到区块，${f.pull}% 靠拉取，${f.missed}% 没有收到。`,
  },
};

const en = {
  stops: english,
  title: 'What gossip is known for',
  intro: 'Every figure is simulated now. Tables show means ± their 95 % confidence intervals.',
  unsupported: "This run doesn't support the claim.",
  total: (holding: number, all: number): string =>
    `Claims that the data supports: ${holding} of ${all}.`,
  charts: 'For charts: --report tour.html',
};

const zh: typeof en = {
  stops: chinese,
  title: 'Gossip 的常见结论',
  intro: '所有数字都来自本次模拟。表中是平均值 ± 95% 置信区间。',
  unsupported: '本次运行的数据不支持这个结论。',
  total: (holding, all) => `${all} 个结论中，有 ${holding} 个得到数据支持。`,
  charts: '生成图表：--report tour.html',
};

export const TOUR_TEXTS = { en, zh };
