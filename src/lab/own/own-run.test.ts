import { expect, test } from 'vitest';
import { simulate } from '../api/own-protocols.ts';
import type { GossipWorld, LabProgram } from './gossip-program.ts';

const greeter: LabProgram = (node) => {
  const heard: string[] = [];
  for (const peer of node.peers) node.send(peer, 'hello');
  return {
    receive: (_, from) => heard.push(from),
    write() {},
    state: () => ({ heard, index: node.index, count: node.count, now: node.now }),
  };
};

async function worldsOf(options: object) {
  const worlds: GossipWorld[] = [];
  const measure = (world: GossipWorld) => ({ calls: worlds.push(world) });
  const design = { default: greeter, measure, check: () => expect.unreachable() };
  return { worlds, ...(await simulate({ design, nodes: 2, rounds: 2, ...options })) };
}

test('measure sees a snapshot of each round, the first before any message', async () => {
  const { measures, states, worlds } = await worldsOf({ latency: 0 });
  expect(measures).toEqual([0, 1, 2].map((round) => ({ round, calls: round + 1 })));
  expect(worlds.map(({ isFinal }) => isFinal)).toEqual([false, false, true]);
  expect(worlds[0]!.states['n1']).toEqual({ heard: [], index: 1, count: 2, now: 0 });
  expect(states['n1']).toEqual({ heard: ['n0'], index: 1, count: 2, now: 1000 });
  expect(worlds[2]!.writes).toEqual([{ node: 'n0', key: 'x', value: 'A', atMs: 0 }]);
});

test('a paused node has a state, and a crashed one has none until it has restarted', async () => {
  const timeline = [
    { atMs: 100, type: 'pause', node: 'n0' },
    { atMs: 100, type: 'crash', node: 'n1' },
    { atMs: 1000, type: 'restart', node: 'n1' },
  ];
  const { worlds } = await worldsOf({ timeline, rounds: 3 });
  expect(worlds.map(({ states }) => Object.keys(states).length)).toEqual([2, 1, 2, 2]);
});

test('intervalMs sets the length of a round', async () => {
  const { worlds } = await worldsOf({ options: { intervalMs: 70 } });
  expect(worlds.map(({ now }) => now)).toEqual([0, 70, 140]);
});

test('a jump of the clock shows in node.now without a restart', async () => {
  const design: LabProgram = (node) => {
    let seen = 0;
    node.after(300, () => (seen = node.now));
    return { receive() {}, state: () => [seen, node.now] };
  };
  const timeline = [{ atMs: 100, type: 'wall-jump', node: 'n1', byMs: 9000 }];
  const { states } = await simulate({ design, nodes: 2, rounds: 1, timeline });
  expect(states).toEqual({ n0: [300, 500], n1: [9300, 9500] });
});

test('a program may destructure its node and replace its peers', async () => {
  const design: LabProgram = (node) => {
    const { peers, now } = { ...node };
    Object.assign(node, { peers: [] });
    return { receive() {}, state: () => [peers, now, node.peers] };
  };
  expect((await simulate({ design, nodes: 2, rounds: 1 })).states['n0']).toEqual([['n1'], 0, []]);
});

test('a counter gets no figures about the spread of values', async () => {
  const design: LabProgram = (node) => {
    let sum = 0;
    return {
      receive: (value) => (sum += Number(value)),
      write: (_, value) => [node.name, ...node.peers].forEach((to) => node.send(to, value)),
      values: () => ({ c: String(sum) }),
    };
  };
  const timeline = [{ atMs: 0, stepMs: 100, node: 'all', command: 'write', argument: 'c=1' }];
  const { totals } = await simulate({ design, nodes: 3, rounds: 2, timeline });
  expect(Object.keys(totals).filter((key) => /value|write/i.test(key))).toEqual([
    'messagesPerWrite',
  ]);
});

test('a run that ends too early has no median latency', async () => {
  const file = '../../../examples/gossip/flood.mjs';
  const design = await import(file);
  const options = { design, nodes: 25, topology: 'line', rate: 10, latency: 400 } as const;
  const medianMs = async (rounds: number) =>
    (await simulate({ ...options, rounds })).totals['writeLatencyMedianMs'];
  expect([await medianMs(20), await medianMs(40)]).toEqual([null, 7200]);
});

test.for<[string, (world: GossipWorld) => unknown]>([
  ['round 0: "a" is NaN', ({ round }) => ({ a: round / round })],
  ['round 0: "a" is of type string', () => ({ a: '1' })],
  ['round 1: "a0" is missing', ({ round }) => ({ [`a${round}`]: 1 })],
  ['round 2: "b" is new', ({ isFinal }) => ({ a: 1, ...(isFinal && { b: 1 }) })],
  ['round 0: it must return an object', () => 3],
  ['round 0: the name "seed" is reserved', () => ({ seed: 1 })],
  ['round 0: it modifies its input', ({ states }) => states['n0'].heard.push(1)],
])('measure() in %s', async ([text, measure]) => {
  const design = { default: greeter, measure };
  await expect(worldsOf({ design })).rejects.toThrow(`measure() in ${text}`);
});

test.for([
  [{ node: 3 }, 'did you mean nodes?'],
  [{ design: 'a.mjs' }, 'import * as design'],
  [{ topology: 'star' }, 'topology'],
  [{ topology: [[0, 2]], nodes: 3 }, 'no path from n0 to n1'],
  [{ topology: [[0, 2]] }, 'connect 3 nodes, but the run has 2'],
  [{ topology: 'line', options: { peers: 1 } }, 'only one of them'],
  [{ rate: 1e6 }, 'the limit is 10000'],
  [{ timeline: [{ atMs: 0, type: 'tcp-port', node: 'n0', is: 'drops' }] }, 'no effect'],
] as const)('refuses %j', async ([options, text]) => {
  const message = expect.stringContaining(text);
  await expect(worldsOf(options)).rejects.toMatchObject({ code: 'BAD_OPTION', message });
});

test('a newcomer of churn takes the place of its predecessor in the topology', async () => {
  const design: LabProgram = ({ count, index, peers }) => ({
    receive() {},
    state: () => ({ count, index, peers }),
  });
  const timeline = [{ atMs: 0, type: 'churn', rate: '2/s', forMs: '10s' }];
  const { states } = await simulate({ design, nodes: 6, topology: 'ring', timeline });
  const all = Object.entries(states as Record<string, { index: number; peers: string[] }>);
  const ring = all.toSorted(([, a], [, b]) => a.index - b.index).map(([name]) => name);
  expect(ring).toContain('n25');
  for (const [i, name] of ring.entries()) {
    const peers = expect.arrayContaining([ring[(i + 1) % 6], ring[(i + 5) % 6]]);
    expect(states[name]).toEqual({ count: 6, index: i, peers });
  }
});

test("a protocol with a member list isn't told about churn", async () => {
  const design: LabProgram = (node) => {
    let seen: string[] = [];
    node.every(500, () => (seen = [...node.peers, ...node.pickPeers(5)]));
    return { receive() {}, members: () => ({}), state: () => seen };
  };
  const timeline = [{ atMs: 0, type: 'churn', rate: '2/s', forMs: '10s' }];
  const { states } = await simulate({ design, nodes: 6, timeline });
  expect(new Set(states['n0'] as string[])).toEqual(new Set(['n1', 'n2', 'n3', 'n4', 'n5']));
});
