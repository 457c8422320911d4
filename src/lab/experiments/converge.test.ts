/** Computes each measure of `converge` a second way, from what was sent and received. */
import { expect, test } from 'vitest';
import { withCode } from '../../../test/support/with-code.ts';
import { ENVELOPE_BYTES } from '../../core/index.ts';
import { experiment } from '../api/experiment.ts';
import { ProtocolTrial } from '../designs/trial.ts';
import type { GossipWorld, LabProgram } from '../own/gossip-program.ts';
import { heartbeatAdapter } from '../designs/heartbeat.ts';

interface Sent {
  readonly node: number;
  readonly atMs: number;
  readonly bytes: number;
}

function trafficIn(all: readonly Sent[], nodes: number, endMs: number): object {
  const sent = all.filter(({ atMs }) => atMs <= endMs);
  const [messages, bytes] = [sent.length, sent.reduce((sum, one) => sum + one.bytes, 0)];
  const perSecond = (total: number): unknown => expect.closeTo((1000 * total) / nodes / endMs, 1);
  return {
    observedMs: expect.closeTo(endMs, 2),
    messagesPerNode: messages / nodes,
    bytesPerNode: bytes / nodes,
    messagesPerNodePerSecond: perSecond(messages),
    bytesPerNodePerSecond: perSecond(bytes),
  };
}

/** Runs the same cluster for ten seconds, and only logs its packets and joins. */
function heartbeatLog(nodes: number, seed: number, loss: number, latency: number) {
  const { simulation } = new ProtocolTrial(heartbeatAdapter, {
    ...({ design: 'heartbeat', nodes, seed, loss, peers: 2, start: 'introduced' } as const),
    latency: { type: 'constant', ms: latency },
    tuning: { fanout: 2, mode: 'push' },
  });
  const sent: Sent[] = [];
  const joinsMs: number[] = [];
  simulation.observeMessages({
    handleSend: (_, bytes, node) => void sent.push({ node, bytes, atMs: simulation.elapsedMs }),
    handleReceipt() {},
  });
  simulation.on((_, { type }) => type === 'member-joined' && joinsMs.push(simulation.elapsedMs));
  simulation.runUntil(10_000);
  return { sent, lastJoinMs: joinsMs.at(-1)! };
}

const PUSH = { nodes: 20, fanout: 2, mode: 'push', peers: 2, runs: 1, workers: 1 } as const;

test.for([
  { seed: 1, loss: 0, latency: 5 },
  { seed: 2, loss: 0.2, latency: 5 },
  { seed: 3, loss: 0, latency: 700 },
])('heartbeat with %j ends at the last join', async (setting) => {
  const { lastJoinMs, sent } = heartbeatLog(20, setting.seed, setting.loss, setting.latency);
  // In push mode, a node sends only at the start of each of its rounds.
  const roundsOf = (node: number): number =>
    new Set(sent.flatMap((one) => (one.node === node && one.atMs <= lastJoinMs ? one.atMs : [])))
      .size;
  expect(await experiment('converge', { ...PUSH, ...setting })).toMatchObject([
    {
      converged: true,
      rounds: Math.max(...Array.from({ length: 20 }, (_, node) => roundsOf(node))),
      timeMs: expect.closeTo(lastJoinMs, 2),
      ...trafficIn(sent, 20, lastJoinMs),
    },
  ]);
});

test.for([
  [{ maxRounds: 2 }, 1000],
  [{ until: 1250 }, 1250],
] as const)('heartbeat with %j does not finish', async ([limit, endMs]) => {
  const { lastJoinMs, sent } = heartbeatLog(20, 1, 0, 5);
  expect(lastJoinMs).toBeGreaterThan(endMs);
  expect(await experiment('converge', { ...PUSH, latency: 5, ...limit })).toMatchObject([
    { converged: false, rounds: null, timeMs: null, ...trafficIn(sent, 20, endMs) },
  ]);
});

test('the model stops at its time limit, even within a round', async () => {
  const model = { ...PUSH, nodes: 200, engine: 'model' } as const;
  const [free] = await experiment('converge', model);
  const until = [free!.timeMs! + 1, free!.timeMs! - 1, 1500];
  const [enough, short, three] = await experiment('converge', { ...model, until });
  expect(enough).toMatchObject({ ...free, observedMs: free!.timeMs });
  expect(short).toMatchObject({ converged: false, rounds: null, observedMs: until[1] });
  expect(three).toMatchObject({ messagesPerNode: 3 * 2, messagesPerNodePerSecond: 4 });
});

test('the model counts the traffic of islands up to the time limit', async () => {
  const islands = { ...PUSH, nodes: 300, peers: 1, fanout: 1, engine: 'model' } as const;
  expect(await experiment('converge', { ...islands, maxRounds: 1000 })).toMatchObject([
    { converged: false, observedMs: 500_000, messagesPerNode: 1000 },
  ]);
});

test('--max-rounds counts the rounds of each design', async () => {
  const options = {
    design: ['serf', 'cassandra'],
    nodes: 30,
    loss: 0.9,
    maxRounds: 2,
    runs: 1,
  } as const;
  const rows = await experiment('converge', options);
  expect(rows.map(({ observedMs }) => observedMs)).toEqual([400, 2000]);
});

/** A rumor from n0. Its log has only the latest run. */
function loggedRumor() {
  const log = { sent: [] as Sent[], heardMs: [] as number[] };
  const rumor: LabProgram = (node) => {
    let knows = node.index === 0;
    if (knows) Object.assign(log, { sent: [], heardMs: [] });
    node.every(500, () => {
      for (const peer of knows ? node.pickPeers(1) : []) {
        log.sent.push({
          node: node.index,
          atMs: node.now,
          bytes: '"news"'.length + ENVELOPE_BYTES,
        });
        node.send(peer, 'news');
      }
    });
    const receive = (): void => {
      if (!knows) log.heardMs.push(node.now);
      knows = true;
    };
    return { receive, state: () => knows };
  };
  const done = ({ states }: GossipWorld<boolean>): boolean => Object.values(states).every(Boolean);
  return { log, design: { default: rumor, done } };
}

test.for([
  { topology: 'full', seed: 1 },
  { topology: 'ring', seed: 2, loss: 0.2 },
  { topology: 'grid', seed: 3, latency: 800 },
] as const)('done with %j ends in the round of the last receipt', async (setting) => {
  const { design, log } = loggedRumor();
  const rows = await experiment('converge', { design, nodes: 16, runs: 1, ...setting });
  expect(log.heardMs).toHaveLength(15);
  const rounds = Math.ceil(log.heardMs.at(-1)! / 500);
  const { topology } = setting;
  expect(rows).toMatchObject([
    {
      converged: true,
      rounds,
      timeMs: 500 * rounds,
      topology,
      ...trafficIn(log.sent, 16, 500 * rounds),
    },
  ]);
});

test.for([
  [{}, 240 * 500],
  [{ topology: 'line' }, 5000 * 500],
  [{ maxRounds: 3, interval: 1000 }, 3000],
  [{ until: 1200 }, 1200],
] as const)('a done that is never true with %j ends after %i ms', async ([limit, endMs]) => {
  const { design, log } = loggedRumor();
  const finalsMs: number[] = [];
  const done = ({ isFinal, now }: GossipWorld): boolean => isFinal && finalsMs.push(now) < 0;
  const rows = await experiment('converge', {
    design: { ...design, done },
    nodes: 2,
    runs: 1,
    ...limit,
  });
  expect(rows).toMatchObject([
    { converged: false, rounds: null, timeMs: null, ...trafficIn(log.sent, 2, endMs) },
  ]);
  expect(finalsMs).toEqual([endMs]);
});

test('a row is the same alone and in a list', async () => {
  const [design, topology] = ['push-sum', ['ring', 'full']] as const;
  const all = await experiment('converge', { design, topology, nodes: [6, 12], runs: 2 });
  const [alone] = await experiment('converge', {
    design,
    topology: 'full',
    nodes: 12,
    seed: 2,
    runs: 1,
  });
  expect(all.at(-1)).toEqual(alone);
  expect(all[3]!.rounds).toBeGreaterThan(alone!.rounds!);
});

test.for([
  [{ maxRounds: 0 }, 'maxRounds'],
  [{ maxRounds: 5, until: 1000 }, '--until'],
  [{ latency: 5, engine: 'model' }, 'latency'],
  [{ latency: 5, nodes: 20_000 }, 'latency'],
  [{ topology: 'ring' }, 'topology'],
  [{ goal: 'done' }, 'goal'],
  [{ design: 'cyclon' }, 'function done'],
  [{ design: 'flood', goal: 'done' }, 'function done'],
  [{ design: 'cyclon', goal: 'values' }, 'write()'],
  [{ design: 'swimm' }, 'push-sum, replicas, swim'],
] as const)('%j is refused', async ([options, named]) => {
  await expect(experiment('converge', options as object)).rejects.toThrow(
    withCode('BAD_OPTION', named),
  );
});
