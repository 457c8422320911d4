import { zones } from '../../experiments/zones.ts';
import type { ViewOf } from '../runner/view.ts';

const ANSWERS = {
  en: (off: number, on: number, percent: number) =>
    `Zones ${on <= off ? 'cut' : 'raise'} the traffic between zones by ${percent} %, ` +
    `from ${off} to ${on} bytes/s.`,
  zh: (off: number, on: number, percent: number) =>
    `可用区感知使跨区流量${on <= off ? '减少' : '增加'} ${percent}%：每秒从 ${off} 字节变为 ${on} 字节。`,
};

export const view: ViewOf<typeof zones> = {
  experiment: zones,
  description: 'traffic saved by zones, and by syncing less when quiet',
  help: `
A hearsay cluster spans two equal zones. With zones on, nodes prefer their own
zone, and a few relays connect the two. Either way, a node doubles its sync
interval whenever it finds no difference, up to a limit.

Examples:
  hearsay sim zones
  hearsay sim zones --nodes 20,50,200 --chart zones.svg`,
  answer: {
    across: ['zones'],
    text({ meansOf }, lang) {
      const means = meansOf('bytesBetweenZonesPerSecond');
      const [off, on] = ['off', 'on'].map(
        (value) => means.find(({ settings }) => settings['zones'] === value)?.mean,
      );
      if (!off || on === undefined) return undefined;
      const percent = Math.round(100 * Math.abs(1 - on / off));
      return ANSWERS[lang](Math.round(off), Math.round(on), percent);
    },
  },
  en: {
    question: 'How much traffic do zones save?',
    about:
      'The cluster starts, one node writes, and five quiet minutes follow. Syncs are per node.',
    labels: {
      bytesBetweenZonesPerSecond: 'bytes/s between zones',
      firstMinuteSyncs: 'syncs in minute 1',
      lastMinuteSyncs: 'syncs in minute 5',
    },
  },
  zh: {
    question: '按可用区传播能节省多少流量？',
    about: '集群启动，一个节点写入一次，随后空闲五分钟。同步次数按每个节点计。',
    labels: {
      zones: '可用区感知',
      off: '关',
      on: '开',
      bytesBetweenZonesPerSecond: '跨区字节/秒',
      firstMinuteSyncs: '第 1 分钟同步次数',
      lastMinuteSyncs: '第 5 分钟同步次数',
    },
  },
};
