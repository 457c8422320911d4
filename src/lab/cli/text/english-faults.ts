import type { LatencyModel } from '../../../core/network/latency.ts';
import type { ZoneLatency } from '../../../core/network/zone-latency.ts';
import { percentText } from '../../../cli/text/quantities.ts';
import type { SeparatingFault, FaultTexts } from './fault-text.ts';

export const englishFaults: FaultTexts = {
  crash: ({ node }) => `crash ${node}`,
  'power-off': ({ node }) => `power-off ${node}`,
  pause: ({ node }) => `pause ${node}`,
  resume: ({ node }) => `resume ${node}`,
  starve: ({ node }) => `hold back ${node}'s messages`,
  feed: ({ node }) => `release ${node}'s messages`,
  throttle: ({ node, quota }) => `limit ${node} to ${percentText(quota)} of a core`,
  restart: ({ address, node, saved = 'kept' }) =>
    `restart ${node}, log ${saved}${address === undefined ? '' : `, at ${address}`}`,
  command: ({ argument, command, node }) =>
    `${node}: ${[command, argument].filter(Boolean).join(' ')}`,
  'tcp-port': ({ is, node }) =>
    `${node}'s TCP port ${is === 'sound' ? 'works' : `${is.replaceAll('-', ' ')} connections`}`,
  descriptors: ({ are, node }) =>
    `${node} has ${are === 'short' ? 'no' : 'enough'} file descriptors`,
  book: ({ is, node }) => `${node}'s address table ${is === 'full' ? 'is full' : 'has room'}`,
  'listener-restart': ({ forMs, node }) =>
    `${node}'s TCP listener restarts and is down for ${forMs} ms`,
  'forget-flows': ({ node }) => `a firewall forgets the TCP flows${of(node)}`,
  'wall-jump': ({ byMs, node }) => `${node}'s wall clock jumps by ${byMs} ms`,
  drift: ({ node, rate }) => `${node}'s clock runs ${rate} times as fast as real time`,
  move: ({ address, node }) => `${node} moves to ${address}`,
  partition: (fault) =>
    `${cutText(fault)} ${fault.groups.map((group) => group.join(' ')).join(' | ')} | the rest`,
  'one-way-cut': (fault) => `${cutText(fault)} ${fault.from.join(' ')} → ${fault.to.join(' ')}`,
  'pair-cut': (fault) =>
    `${cutText(fault)} ${fault.pairs.map((pair) => pair.join(' – ')).join(', ')}`,
  'udp-cut': ({ from = ['all'], name, to = ['all'] }) =>
    `udp-cut${name === undefined ? '' : ` "${name}"`}: ${from.join(' ')} → ${to.join(' ')}`,
  mtu: ({ bytes, node }) => `MTU${of(node)} ${bytes === 0 ? 'unlimited' : `${bytes} B`}`,
  heal: ({ name }) => `heal ${name === undefined ? 'all' : `"${name}"`}`,
  loss: ({ loss, node }) => `loss${of(node)} ${percentText(loss)}`,
  duplication: ({ fraction, node }) => `duplication${of(node)} ${percentText(fraction)}`,
  reordering: ({ byMs, fraction, node }) =>
    `reordering${of(node)} ${percentText(fraction)}, held up to ${byMs} ms`,
  bandwidth: ({ bitsPerSecond, node, queueBytesMax }) => {
    if (bitsPerSecond === 0) return `bandwidth${of(node)} unlimited`;
    const queue = queueBytesMax === undefined ? '' : `, queue ${queueBytesMax} B`;
    return `bandwidth${of(node)} ${bitsPerSecond / 1_000} kbit/s${queue}`;
  },
  slow: ({ byMs, node }) => `traffic${of(node)} delayed by ${byMs} ms`,
  latency: ({ latency }) => `latency ${latencyText(latency)}`,
};

function cutText({ mode, name, type }: SeparatingFault): string {
  const start = name === undefined ? type : `${type} "${name}"`;
  return `${start}, ${mode === 'reject' ? 'rejecting' : 'dropping'}:`;
}

function of(node: string | undefined): string {
  return node === undefined ? '' : ` on ${node}`;
}

function latencyText(latency: LatencyModel | ZoneLatency): string {
  switch (latency.type) {
    case 'constant':
      return `${latency.ms} ms`;
    case 'uniform':
      return `${latency.minMs} to ${latency.maxMs} ms`;
    case 'lognormal':
      return `lognormal, median ${latency.medianMs} ms, sigma ${latency.sigma}`;
    case 'zones': {
      const pairs = (latency.pairs ?? []).map(
        ({ zones, latency: pair }) => `, ${zones.join(' – ')} ${latencyText(pair)}`,
      );
      const within = latencyText(latency.within);
      return `within zones ${within}, between ${latencyText(latency.between)}${pairs.join('')}`;
    }
  }
}
