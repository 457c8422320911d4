// Events while a part of the cluster crashes, or while it is partitioned.
import { compiled } from './files.mjs';
import { BLUE, ORANGE, picture, round } from './chart.mjs';
import { table } from './table.mjs';

const NODES = 100;
const SEEDS = [1, 2, 3];
const troubles = [
  { name: '20 % crash', trouble: 'crash', loss: 0 },
  { name: '20 % crash, 10 % loss', trouble: 'crash', loss: 0.1 },
  { name: 'partition for 60 s', trouble: 'cut', loss: 0 },
  { name: 'partition for 60 s, 10 % loss', trouble: 'cut', loss: 0.1 },
];

async function run(of) {
  const { eventsHealing } = await compiled('entries/lab.js');
  const result = eventsHealing({ nodes: NODES, ...of });
  const { again, disordered, gaps, lost } = result;
  if (lost + disordered + again + gaps > 0) throw new Error('events: not all, in order, once');
  return result;
}

/** Time and bytes until all nodes have all events again: the worst of several runs. */
export async function eventHealing() {
  const rows = [];
  for (const { name, ...of } of troubles) {
    const results = [];
    for (const seed of SEEDS) results.push(await run({ ...of, seed }));
    const most = (value) => Math.max(...results.map(value));
    rows.push([
      name,
      seconds(most(({ caughtUpMs }) => caughtUpMs)),
      seconds(most(({ laterMsMax }) => laterMsMax)),
      most(({ copiesPerDelivery }) => copiesPerDelivery).toFixed(2),
      percent(most(({ due, gossipLost }) => gossipLost / due)),
    ]);
  }
  const heads = [
    'fault',
    'all have all events after',
    'slowest later event',
    'copies',
    'gossip loses',
  ];
  return table(heads, rows, { right: heads.map((_, i) => i > 0) });
}

/** Share of all events that the average node has, from the start of the partition. */
export async function healingPicture() {
  const { gossipShares, shares } = await run({ trouble: 'cut', seed: 1 });
  const last = shares.length - 1;
  const x = (second) => round(frame.left + (second / last) * frame.width);
  const y = (share) => round(frame.top + (1 - share) * frame.height);
  const path = (of) => `M${of.map((share, second) => `${x(second)} ${y(share)}`).join('L')}`;
  const curve = (of, color, width) =>
    `<path class="line" d="${path(of)}" stroke="${color}" stroke-width="${width}"/>`;
  const name = (text, of) => `<text x="${x(last) + 8}" y="${y(of.at(-1)) + 4}">${text}</text>`;
  return picture({
    width: frame.left + frame.width + 150,
    height: frame.top + frame.height + 44,
    label: 'Share of all events that the average node has, during and after a partition',
    body: [
      `<text class="title" x="16" y="16">share of all events that the average node has</text>`,
      ...axes(x, y, last),
      ...[0, CUT_SECONDS].map((second) => `<path class="mark" d="M${x(second)} ${y(1)}V${y(0)}"/>`),
      `<text x="${x(0) + 6}" y="${y(0) - 8}">partition</text>`,
      `<text x="${x(CUT_SECONDS) + 6}" y="${y(0) - 8}">healed</text>`,
      curve(gossipShares, ORANGE, 2),
      curve(shares, BLUE, 3.5),
      name('hearsay', shares),
      name('transmit-limited', gossipShares),
    ],
  });
}

const CUT_SECONDS = 60;
const frame = { left: 60, top: 36, width: 500, height: 200 };

function axes(x, y, last) {
  const lines = [];
  for (let percent = 0; percent <= 100; percent += 25) {
    const at = y(percent / 100);
    lines.push(`<path class="grid" d="M${x(0)} ${at}H${x(last)}"/>\
<text class="up" x="${x(0) - 8}" y="${at + 4}">${percent} %</text>`);
  }
  for (let second = 0; second <= last; second += 10) {
    lines.push(`<text class="across" x="${x(second)}" y="${y(0) + 18}">${second}</text>`);
  }
  lines.push(`<text class="across" x="${x(last / 2)}" y="${y(0) + 38}">seconds</text>`);
  return lines;
}

function seconds(ms) {
  return `${(ms / 1000).toFixed(1)} s`;
}

function percent(share) {
  return `${(share * 100).toFixed(2)} %`;
}
