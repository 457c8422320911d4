import type { ProbeFailure } from '../../membership/members/accusation.ts';
import { chineseDuration } from '../../core/quantity-text.ts';
import { KEY, LOCK, SERVICE, VALUE } from './demo-messages.ts';
import { groupByResult, probeResultGroups, side, type ResultGroups } from './demo-texts.ts';
import type { DemoTexts } from './english.ts';

const RESULTS: Readonly<Record<ProbeFailure | 'nothing', string>> = {
  silence: '没有得到回答',
  refused: '发起的连接被拒绝',
  gone: '连到了另一个实例',
  nothing: '还没有结果',
};

function resultText(all: ResultGroups): string {
  return all.map(([met, names]) => `${names.join('、')} ${RESULTS[met ?? 'nothing']}。`).join('');
}

const nameList = (names: readonly string[]): string => side(names, '、');

export const chinese: DemoTexts = {
  duration: chineseDuration,
  title: (nodes) => `hearsay：本机 ${nodes} 个进程通过真实的 UDP 互传消息`,
  rowLabel: '每一行：它对别人的看法',
  sent: '发送',
  process: '进程',
  legend: { alive: '在线', suspect: '被怀疑', dead: '已死亡', unknown: '还不认识' },
  history: '发生了什么',
  dashboard: (url) => `仪表板：${url}  按 Ctrl-C 结束。`,
  running: (count) => `还有 ${count} 个进程在运行。可以在这里杀死、重启它们或切断网络：`,
  more: (rows) => `……另有 ${rows} 个`,
  gone: '未运行',
  starting: '正在启动',
  facts: {
    value: (have, of) => `值：${of} 个节点中 ${have} 个已收到`,
    cache: (loads) => (loads === null ? '缓存：空' : `缓存：加载了 ${loads} 次`),
    service: (healthy, of) => `服务：${of} 个实例中 ${healthy} 个健康`,
    lock: (holder) => (holder === undefined ? '锁：无人持有' : `锁：由 ${holder} 持有`),
  },
  headline: {
    starting: (nodes) => `${nodes} 个进程正在启动，它们会在本机找到彼此。`,
    joining: (know, nodes) => `${nodes} 个里已有 ${know} 个认识所有人。`,
    converged: (after) => `所有人都互相认识了，距第一个进程启动 ${after}。`,
    idle: '所有人都互相认识，并且不断互相询问：你还在吗？',
    killed: (name, ago) => `${name} 在 ${ago}前被杀死，其他人还没有察觉。`,
    suspected: (name, by, of) => `${name} 被怀疑：${of} 个里已有 ${by} 个听说。`,
    spreading: (name, by, of) => `${name} 被宣布死亡：${of} 个里已有 ${by} 个知道。`,
    dead: (name, after) => `其他所有人都知道 ${name} 已死，用时 ${after}。`,
    restarting: (name) => `${name} 重新启动：名字相同，实例是新的。`,
    rejoined: (name, after) => `${name} 回来了，所有人都已知道，用时 ${after}。`,
    split: (by, of) => `网络被切成两半。${of} 个里已有 ${by} 个认为对面全部死亡。`,
    separated: (ours, theirs) =>
      `现在是两个各自完整的集群：${nameList(ours)} 与 ${nameList(theirs)}。`,
    healing: (know, nodes) => `网络恢复了。${nodes} 个里已有 ${know} 个重新认识所有人。`,
    reunited: (after) => `又是一个集群：恢复 ${after}后所有人重新互相认识。`,
  },
  next: {
    joining: '它们正在互相告知都有谁在。',
    lock: '接下来：一个节点拿到锁，其余的排队等待。',
    write: (name) => `接下来：${name} 往共享映射里写入一个值。`,
    read: '接下来：多个节点同时读取一个还没有缓存的键。',
    break: (name) => `接下来：${name} 上的服务出故障，通不过健康检查。`,
    kill: (name, seconds) => `${seconds} 秒后，持有锁的 ${name} 会被杀死，来不及道别。`,
    killed: '接下来：谁问它都得不到回答，于是请别人也去问。',
    suspected: (name) => `接下来：如果 ${name} 还活着，现在就会反驳。其他人各自核实。`,
    spreading: '接下来：消息传遍所有人。',
    dead: (name, seconds) => `${seconds} 秒后 ${name} 会重新启动。`,
    restarting: '接下来：每个成员列表里，新的实例取代已死的旧实例。',
    split: (seconds) => `${seconds} 秒后网络会被切成两半。`,
    halves: '接下来：每一边都问不到对面。人少的一边证人少，所以要等得更久。',
    heal: (seconds) => `${seconds} 秒后网络会恢复，同样没有人得到通知。`,
    healing: '接下来：有人再试一次“死者”，得到回答，消息随即传开。',
    yours: '现在可以在仪表板上杀死、重启节点或切断网络。',
  },
  event: {
    up: (name, pid) => `${name} 已启动（进程 ${pid}）。`,
    allUp: (nodes, after) => `${nodes} 个进程全部启动，用时 ${after}。`,
    converged: (after) => `所有人都互相认识了：距第一个启动 ${after}。`,
    killed: (name) => `${name} 被杀死（SIGKILL），没有人得到通知。`,
    spread: (name, after) => `${name} 写入 ${KEY}=${VALUE}，${after}后传遍所有节点。`,
    loaded: (nodes, loads) => `${nodes} 个节点同时读取缓存的同一个键，总共加载了 ${loads} 次。`,
    unlisted: (name, after) =>
      `${name} 上的 ${SERVICE} 服务出了故障，${after}后所有节点都避开了它。`,
    locked: (name) => `${name} 拿到了锁 ${LOCK}。`,
    unlocked: (name) => `${name} 的租约即将到期，于是放弃了锁。`,
    lockPassed: (from, to, after) => `${from} 被杀 ${after}后，${to} 接手了锁。`,
    ended: (name) => `${name} 结束了：是别人杀死了它。`,
    suspected: (accuser, name, path) =>
      `${accuser} 怀疑 ${name}：${Math.round(path.tookMs)} 毫秒没有回答。` +
      resultText(probeResultGroups(accuser, path)),
    declaredDead: (by, name, accusers) =>
      `${by} 宣布 ${name} 死亡。${resultText(groupByResult(accusers))}`,
    deathKnown: (name, others, after) => `其余 ${others} 个都知道 ${name} 已死，距被杀 ${after}。`,
    restarted: (name) => `${name} 重新启动。`,
    rejoined: (name, after) => `所有人都知道 ${name} 的新实例，距启动 ${after}。`,
    refuted: (name) => `${name} 反驳：它还活着。`,
    cut: (ours, theirs) => `网络被切断：${nameList(ours)} | ${nameList(theirs)}。`,
    rejects: '演示用拒绝连接来切断网络，所以活着的节点看起来也像崩溃了。',
    lost: (after) => `切断 ${after}后，每一边都把对面记为被怀疑或已死亡。`,
    late: (text) => `分区的滞后影响：${text}`,
    separated: (after) => `切断 ${after}后，每一边都把对面记为已死亡。`,
    healed: '网络恢复，没有人得到通知。',
    reunited: (after) => `恢复 ${after}后，所有人重新互相认识。`,
  },
  summary: {
    converged: (nodes, after) => `${nodes} 个进程在 ${after}后互相认识。`,
    spread: (after) => `写入的值在 ${after}后传遍所有节点。`,
    loaded: (loads) => `多个节点读取同一个缓存值，总共加载了 ${loads} 次。`,
    unlisted: (after) => `服务出故障 ${after}后，所有节点都避开了它。`,
    lockPassed: (after) => `它的锁在 ${after}后由别的节点接手，`,
    suspected: (after) => `被杀死的进程在 ${after}后被怀疑，`,
    detected: (after) => `在 ${after}后其他所有人都知道它已死，`,
    rejoined: (after) => `重启 ${after}后所有人都知道它又活了。`,
    halves: (after) => `网络切成两半，${after}后每一边都发现对面失联；`,
    healed: (after) => `恢复 ${after}后又成为一个集群。`,
    loss: (percent) => `其间故意丢弃了 ${percent}% 的包。`,
    falseSuspicions: (count) => `不计分区期间，错误的怀疑有 ${count} 次。`,
    cost: (bytes) => `最近几秒每个节点平均每秒发送 ${bytes} 字节（含重启）。`,
    failed: (step, seconds) => `${seconds} 秒之内没有发生：${step}。`,
  },
};
