/** Five hard situations of large clusters, simulated, beside the best known results of others. */
import { detect, joinStorm, spreadEvents } from '../src/lab/index.ts';
import { openTrial } from '../src/lab/trial.ts';
import { worldCluster } from '../test/world-cluster.ts';
import { count, lossText, seconds, type BenchOptions, type Measurement } from './measurement.ts';

export async function* scale({ quick }: BenchOptions): AsyncGenerator<Measurement> {
  const nodes = quick ? 600 : 2000;
  yield halfBroken(nodes / 2, '80 % loss');
  yield halfBroken(nodes / 2, 'no input for 20 s of every 40 s');
  yield await settledChanges(nodes / 10);
  const crash = nodes / 4 - 1;
  const { allDeadMs } = detect({ design: 'hearsay', nodes, crash, loss: 0, seed: 1 });
  yield within10s(
    `${crash} crash at once: until all know (Valkey 9 recovers from it)`,
    nodes,
    allDeadMs,
  );
  const { agreedMs } = joinStorm({ design: 'hearsay', nodes, seed: 1 });
  yield within10s(
    'all join through one seed (Rapid: twice as fast as memberlist)',
    nodes,
    agreedMs,
  );
  for (const loss of [0, 0.05]) yield manyPublishers(nodes / 4, loss);
}

function halfBroken(
  nodes: number,
  fault: '80 % loss' | 'no input for 20 s of every 40 s',
): Measurement {
  const trial = openTrial({ design: 'hearsay', nodes, seed: 1, start: 'converged' });
  const names = Array.from({ length: nodes }, (_, node) => trial.nameOf(node));
  const [broken, healthy] = [names.slice(0, 10), names.slice(10)];
  const [settledMs, endMs] = [30_000, 330_000];
  if (fault === '80 % loss')
    for (const node of broken) trial.apply({ type: 'loss', node, loss: 0.8 });
  else {
    for (let atMs = 1; atMs < endMs; atMs += 40_000) {
      trial.at(atMs, () => trial.apply({ type: 'one-way-cut', from: names, to: broken }));
      trial.at(atMs + 20_000, () => trial.apply({ type: 'heal' }));
    }
  }
  trial.runUntil(settledMs);
  const sizes = names.map((_, node) => trial.live(node));
  const right = sizes.slice(broken.length).filter((size) => size === healthy.length).length;
  let changes = 0;
  trial.watch((viewer) => {
    if (viewer >= broken.length) changes += Math.abs(trial.live(viewer) - sizes[viewer]!);
    sizes[viewer] = trial.live(viewer);
  });
  trial.runUntil(endMs);
  return {
    what: `10 nodes have ${fault} (Rapid removes each once)`,
    on: `${count(nodes)} nodes; views after 30 s, their changes in the next 5 min`,
    measured: `${right} of ${healthy.length} right, ${count(changes)} changes`,
    target: 'all right, no change',
    met: right === healthy.length && changes === 0,
  };
}

async function settledChanges(size: number): Promise<Measurement> {
  const names = Array.from({ length: size }, (_, i) => `n${i}`);
  const { nodes, world } = await worldCluster(names);
  const changes = names.slice(0, -10).map((name) => {
    const removals: number[] = [];
    nodes[name]!.members.on('change', ({ removed }) => removals.push(removed.length));
    return removals;
  });
  for (const name of names.slice(-10)) world.crash(name);
  await world.run(30_000);
  const once = changes.filter((removals) => removals.join() === '10').length;
  return {
    what: '10 crash at once: members that report one change (Rapid: all)',
    on: `${size} nodes`,
    measured: `${once} of ${changes.length}`,
    target: 'all',
    met: once === changes.length,
  };
}

function within10s(what: string, nodes: number, ms: number | null): Measurement {
  const tookMs = ms ?? Infinity;
  return {
    what,
    on: `${count(nodes)} nodes`,
    measured: seconds(tookMs),
    target: '≤ 10 s',
    met: tookMs <= 10_000,
  };
}

function manyPublishers(nodes: number, loss: number): Measurement {
  const result = spreadEvents({ nodes, loss, seed: 1, events: nodes, origins: nodes });
  const { copiesPerNode, lastMs, floodingMs, lost } = result;
  const ratio = lastMs / floodingMs;
  return {
    what: 'each publishes one event: copies (Corrosion: 4.7), and time to the last node',
    on: `${nodes} nodes, ${lossText(loss)}, ${lost} events lost`,
    measured: `${copiesPerNode.toFixed(2)}, ${ratio.toFixed(2)} × flooding`,
    target: '≤ 1.3, ≤ 1.2 ×',
    met: copiesPerNode <= 1.3 && ratio <= 1.2 && lost === 0,
  };
}
