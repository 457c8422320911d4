// The README's chart: time and traffic until all agents know each other.
import { compiled } from './files.mjs';

const SETTINGS = {
  design: ['hearsay', 'heartbeat'],
  mode: 'push',
  nodes: [10, 100, 300, 1000, 2000],
};

const TEXTS = {
  en: {
    title: 'How fast do agents discover each other?',
    subtitle: (ours, classic) =>
      `1,000 agents need ${ours} s with hearsay, and ${classic} s with classic gossip.`,
    caption: 'Simulated agents start at once through one seed. Means of five runs.',
    names: { hearsay: 'hearsay', heartbeat: 'classic gossip' },
    axes: ['agents', 'seconds', 'kB sent per agent'],
  },
  zh: {
    title: '节点要多久才能互相发现？',
    subtitle: (ours, classic) =>
      `1,000 个节点用 hearsay 需要 ${ours} 秒，用经典 gossip 需要 ${classic} 秒。`,
    caption: '模拟的节点通过同一个种子节点同时启动，取五次运行的平均值。',
    names: { hearsay: 'hearsay', heartbeat: '经典 gossip' },
    axes: ['节点数', '秒', '每节点发送的 kB'],
  },
};

let results;

export async function startPicture(language) {
  const { experiment } = await compiled('bundle/entries/lab.js');
  const { mean } = await compiled('lab/basics/statistics.js');
  const { labelledLines } = await compiled('lab/cli/charts/labelled-lines.js');
  const { chartSvg } = await compiled('lab/cli/charts/render-chart.js');
  const { flagsText } = await compiled('lab/cli/text/settings-table.js');
  const { SIM_TEXTS } = await compiled('lab/cli/text/texts.js');
  const rows = await (results ??= experiment('converge', SETTINGS));
  const { axes, caption, names, subtitle, title } = TEXTS[language];
  const thousands = (key, design, nodes) =>
    mean(
      rows.filter((row) => row.design === design && row.nodes === nodes).map((row) => row[key]),
    ) / 1000;
  const lines = (key) =>
    SETTINGS.design.map((design) => ({
      name: names[design],
      points: SETTINGS.nodes.map((x) => ({ x, y: thousands(key, design, x) })),
    }));
  const hconcat = [
    labelledLines(lines('timeMs'), { x: axes[0], y: axes[1], scale: 'linear' }),
    labelledLines(lines('bytesPerNode'), { x: axes[0], y: axes[2] }),
  ];
  const chart = {
    title,
    subtitle: subtitle(...SETTINGS.design.map((one) => thousands('timeMs', one, 1000).toFixed(1))),
    caption,
    footnote: `hearsay sim converge ${flagsText(SETTINGS)}`,
    spec: { hconcat },
  };
  return `${await chartSvg(chart, SIM_TEXTS[language])}\n`;
}
