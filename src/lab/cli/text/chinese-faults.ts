import type { LatencyModel } from '../../../core/network/latency.ts';
import type { ZoneLatency } from '../../../core/network/zone-latency.ts';
import { percentText } from '../../../cli/text/quantities.ts';
import type { SeparatingFault, FaultTexts } from './fault-text.ts';

export const chineseFaults: FaultTexts = {
  crash: ({ node }) => `${node} 崩溃`,
  'power-off': ({ node }) => `${node} 断电`,
  pause: ({ node }) => `${node} 暂停`,
  resume: ({ node }) => `${node} 恢复运行`,
  starve: ({ node }) => `扣留 ${node} 的消息`,
  feed: ({ node }) => `放行 ${node} 的消息`,
  throttle: ({ node, quota }) => `把 ${node} 限制为一个核心的 ${percent(quota)}`,
  restart: ({ address, node, saved }) => {
    const log = saved === 'wiped' ? '已清除' : '保留';
    return `${node} 重启，日志${log}${address === undefined ? '' : `，地址 ${address}`}`;
  },
  command: ({ argument, command, node }) =>
    `${node}：${[command, argument].filter(Boolean).join(' ')}`,
  'tcp-port': ({ is, node }) => `${node} 的 TCP 端口${PORTS[is]}`,
  descriptors: ({ are, node }) => `${node} 的文件描述符${are === 'short' ? '耗尽' : '充足'}`,
  book: ({ is, node }) => `${node} 的地址簿${is === 'full' ? '已满' : '有空位'}`,
  'listener-restart': ({ forMs, node }) => `${node} 的 TCP 监听重启，关闭 ${forMs} ms`,
  'forget-flows': ({ node }) => `防火墙丢失${of(node)}TCP 连接状态`,
  'wall-jump': ({ byMs, node }) => `${node} 的系统时钟跳变 ${byMs} ms`,
  drift: ({ node, rate }) => `${node} 的时钟速度为 ${rate} 倍`,
  move: ({ address, node }) => `${node} 迁移到 ${address}`,
  partition: (fault) =>
    `${cutText(fault)}${fault.groups.map((group) => group.join(' ')).join(' | ')} | 其余节点`,
  'one-way-cut': (fault) => `${cutText(fault)}${fault.from.join(' ')} → ${fault.to.join(' ')}`,
  'pair-cut': (fault) =>
    `${cutText(fault)}${fault.pairs.map((pair) => pair.join(' – ')).join('，')}`,
  'udp-cut': ({ from = ['全部'], name, to = ['全部'] }) =>
    `UDP 中断${name === undefined ? '' : `“${name}”`}：${from.join(' ')} → ${to.join(' ')}`,
  mtu: ({ bytes, node }) => `${of(node)} MTU ${bytes === 0 ? '不限' : `${bytes} B`}`.trim(),
  heal: ({ name }) => `${name === undefined ? '全部' : `“${name}”`}恢复`,
  loss: ({ loss, node }) => `${of(node)}丢包率 ${percent(loss)}`,
  duplication: ({ fraction, node }) => `${of(node)}重复率 ${percent(fraction)}`,
  reordering: ({ byMs, fraction, node }) =>
    `${of(node)}乱序率 ${percent(fraction)}，最多延迟 ${byMs} ms`,
  bandwidth: ({ bitsPerSecond, node, queueBytesMax }) => {
    if (bitsPerSecond === 0) return `${of(node)}带宽不限`;
    const queue = queueBytesMax === undefined ? '' : `，队列 ${queueBytesMax} B`;
    return `${of(node)}带宽 ${bitsPerSecond / 1_000} kbit/s${queue}`;
  },
  slow: ({ byMs, node }) => `${of(node)}流量变慢 ${byMs} ms`,
  latency: ({ latency }) => `延迟 ${latencyText(latency)}`,
};

const percent = (fraction: number): string => percentText(fraction).replace(' ', '');

function cutText({ mode, name, type }: SeparatingFault): string {
  const start = name === undefined ? CUTS[type] : `${CUTS[type]}“${name}”`;
  return `${start}，${mode === 'reject' ? '拒绝连接' : '丢弃数据包'}：`;
}

const PORTS: Readonly<Record<Parameters<FaultTexts['tcp-port']>[0]['is'], string>> = {
  drops: '丢弃数据包',
  rejects: '拒绝连接',
  'accepts-and-closes': '接受连接后立即关闭',
  sound: '正常',
};

const CUTS: Readonly<Record<SeparatingFault['type'], string>> = {
  partition: '网络分区',
  'one-way-cut': '单向中断',
  'pair-cut': '节点间中断',
};

function of(node: string | undefined): string {
  return node === undefined ? '' : `${node} 的`;
}

function latencyText(latency: LatencyModel | ZoneLatency): string {
  switch (latency.type) {
    case 'constant':
      return `${latency.ms} ms`;
    case 'uniform':
      return `${latency.minMs} 到 ${latency.maxMs} ms`;
    case 'lognormal':
      return `对数正态分布，中位数 ${latency.medianMs} ms，sigma ${latency.sigma}`;
    case 'zones': {
      const pairs = (latency.pairs ?? []).map(
        ({ zones, latency: pair }) => `，${zones.join(' – ')} ${latencyText(pair)}`,
      );
      const within = latencyText(latency.within);
      return `区域内 ${within}，区域间 ${latencyText(latency.between)}${pairs.join('')}`;
    }
  }
}
