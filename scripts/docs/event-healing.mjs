// Events while a part of the cluster crashes, or while it is partitioned.
import { compiled } from './files.mjs';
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

function seconds(ms) {
  return `${(ms / 1000).toFixed(1)} s`;
}

function percent(share) {
  return `${(share * 100).toFixed(2)} %`;
}
