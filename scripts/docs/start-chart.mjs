// The README's chart: time and traffic until all agents know each other.
import { compiled } from './files.mjs';

const SETTINGS = {
  design: ['hearsay', 'heartbeat'],
  mode: 'push-pull',
  interval: '200ms', // As in hearsay.
  cpu: 1, // A core each.
  loss: [0, 0.01],
  nodes: [10, 100, 300, 1000], // With 2,000, each run of classic gossip takes minutes.
};

const TEXTS = {
  en: {
    title: 'How fast do agents discover each other?',
    subtitle: ([ours, classic], [oursLossy, classicLossy], factor) =>
      `1,000 agents need ${ours} s with hearsay, and ${classic} s with classic gossip; ` +
      `at 1 % loss, ${oursLossy} s and ${classicLossy} s.\n` +
      `Without loss, classic gossip sends ${factor} times as many bytes.`,
    caption:
      'Simulated agents start at once through one seed, with a core each. Both protocols have ' +
      'the same CPU costs (fitted on hearsay), 200 ms rounds and fanout 3. Classic gossip ' +
      'exchanges heartbeat tables by push-pull. Means of five runs.',
    lossy: (name) => `${name}, 1 % loss`,
    names: { hearsay: 'hearsay', heartbeat: 'classic gossip' },
    axes: ['agents', 'seconds', 'kB per agent'],
  },
  zh: {
    title: '节点要多久才能互相发现？',
    subtitle: ([ours, classic], [oursLossy, classicLossy], factor) =>
      `1,000 个节点用 hearsay 需要 ${ours} 秒，用经典 gossip 需要 ${classic} 秒；丢包 1% 时分别为 ` +
      `${oursLossy} 秒和 ${classicLossy} 秒。\n无丢包时，经典 gossip 发送的字节数是 hearsay 的 ${factor} 倍。`,
    caption:
      '模拟的节点通过同一个种子节点同时启动，每个节点独占一个核心。' +
      '两种协议的 CPU 开销相同（按 hearsay 拟合），都是每轮 200 毫秒、扇出 3，' +
      '经典 gossip 以推拉方式交换心跳表。取五次运行的平均值。',
    lossy: (name) => `${name}，丢包 1%`,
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
  if (rows.some((row) => !row.converged)) throw new Error('the start chart has unfinished runs');
  const { axes, caption, lossy, names, subtitle, title } = TEXTS[language];
  const thousands = (key, where) =>
    mean(
      rows
        .filter((row) => Object.entries(where).every(([name, value]) => row[name] === value))
        .map((row) => row[key]),
    ) / 1000;
  const lines = (key, loss) =>
    SETTINGS.design.map((design) => ({
      name: loss > 0 ? lossy(names[design]) : names[design],
      points: SETTINGS.nodes.map((x) => ({ x, y: thousands(key, { design, loss, nodes: x }) })),
    }));
  const timeLines = SETTINGS.loss.flatMap((loss) => lines('timeMs', loss));
  const hconcat = [
    labelledLines(timeLines, { x: axes[0], y: axes[1], scale: 'linear' }),
    labelledLines(lines('bytesPerNode', 0), { x: axes[0], y: axes[2] }),
  ];
  const both = (key, loss) =>
    SETTINGS.design.map((design) => thousands(key, { design, loss, nodes: 1000 }));
  const times = SETTINGS.loss.map((loss) => both('timeMs', loss).map((one) => one.toFixed(1)));
  const [ownBytes, classicBytes] = both('bytesPerNode', 0);
  const chart = {
    title,
    subtitle: subtitle(...times, Math.round(classicBytes / ownBytes)),
    caption,
    footnote: `hearsay sim converge ${flagsText(SETTINGS)}`,
    spec: { hconcat },
  };
  return `${await chartSvg(chart, SIM_TEXTS[language])}\n`;
}
