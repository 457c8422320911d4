// The most frequent question about each system, answered with simulations: one chart each.
import { compiled } from './files.mjs';

const network = { latency: { type: 'uniform', minMs: 1, maxMs: 20 }, loss: 0 };

async function draw(title, caption, makeView) {
  const { chartSvg } = await compiled('lab/cli/charts/render-chart.js');
  const rows = await compiled('lab/cli/charts/row-charts.js');
  const { labelledLines } = await compiled('lab/cli/charts/labelled-lines.js');
  const spec = await makeView({ ...rows, labelledLines });
  return `${await chartSvg({ title, caption, spec })}\n`;
}

/** Cassandra: detection time against false deaths, for some thresholds. */
export function phiPicture() {
  return draw(
    'Which φ for Cassandra?',
    'Each point is a phi_convict_threshold. 11 pauses of 10 to 30 s, in a cluster of 12 nodes.',
    async () => {
      const { measureScenario } = await compiled('lab/scenario/measure-scenario.js');
      const { SCENARIO_DESIGNS } = await compiled('lab/designs/scenario-designs.js');
      const { parseScenario } = await compiled('sim/scenario/parse-scenario.js');
      const { WARM_UP_MS } = await compiled('lab/sweep/compare-systems.js');
      const pauses = Array.from({ length: 11 }, (_, i) => [
        { atMs: WARM_UP_MS + i * 90_000, type: 'pause', node: `n${i + 1}` },
        { atMs: WARM_UP_MS + 10_000 + i * 92_000, type: 'resume', node: `n${i + 1}` },
      ]);
      const crash = { atMs: WARM_UP_MS, type: 'power-off', node: 'n3' };
      const values = [5, 6, 8, 10, 12, 14].map((phiThreshold) => {
        const measure = (timeline) => {
          const data = { nodes: 12, design: 'cassandra', config: { phiThreshold }, timeline };
          return measureScenario(parseScenario(data, SCENARIO_DESIGNS)).measures;
        };
        const seconds = measure([crash]).crashKnown100Ms / 1000;
        const deaths = measure(pauses.flat()).pausedDeaths;
        return { label: `φ ${phiThreshold}`, seconds, deaths };
      });
      const x = {
        field: 'seconds',
        type: 'quantitative',
        title: 'seconds until all detect a crash',
      };
      const y = {
        field: 'deaths',
        type: 'quantitative',
        title: 'paused nodes declared dead, of 11',
      };
      return {
        width: 400,
        height: 220,
        data: { values },
        encoding: { x, y },
        layer: [
          { mark: { type: 'line', color: '#808080', opacity: 0.6 } },
          { mark: { type: 'point', filled: true, size: 90, color: '#0072b2', opacity: 1 } },
          {
            mark: { type: 'text', align: 'left', dx: 8, dy: -8, color: 'currentColor' },
            encoding: { text: { field: 'label' } },
          },
        ],
      };
    },
  );
}

/** Redis Cluster: traffic by number of nodes, with the bitmap of today and a longer one. */
export function slotsPicture() {
  return draw(
    'What would more slots cost Redis Cluster?',
    'Each message contains a bit for each slot, and a tenth of the nodes.',
    async ({ labelledLines }) => {
      const { openTrial } = await compiled('lab/designs/trial.js');
      const sizes = [10, 30, 100, 200];
      const traffic = sizes.map((nodes) => {
        const trial = openTrial({ design: 'redis-cluster', nodes, seed: 1, start: 'converged' });
        trial.runUntil(15_000); // As in the comparison of all designs.
        const before = { ...trial.counters };
        trial.runUntil(30_000);
        const perNode = (field) => (trial.counters[field] - before[field]) / nodes / 15;
        const messages = perNode('packets') + perNode('streamMessages');
        return { nodes, bytes: perNode('bytes'), messages };
      });
      const more = (65_536 - 16_384) / 8;
      const lines = [
        ['65,536 slots', ({ bytes, messages }) => bytes + messages * more],
        ['16,384 slots', ({ bytes }) => bytes],
      ].map(([name, y]) => ({ name, points: traffic.map((one) => ({ x: one.nodes, y: y(one) })) }));
      return labelledLines(lines, { x: 'nodes', y: 'bytes/s per node' });
    },
  );
}

/** Redis Cluster: a master that returns before or after the node timeout. */
export function failoverPicture() {
  const phases = ['nobody answers', 'replica has taken over', 'returned, and is still the master'];
  return draw(
    'Redis Cluster: who answers after the crash of a master?',
    'Three masters and three replicas, with a node timeout of 15 s.',
    async ({ phaseRows }) => {
      const { redisCluster } = await compiled('systems/redis-cluster/protocol.js');
      const { redisClusterConfig } = await compiled('systems/redis-cluster/config.js');
      const { Simulation } = await compiled('sim/simulation.js');
      const slots = ['0-5460', '5461-10922', '10923-16383'];
      const end = 40;
      const rows = [5, 10, 25, undefined].flatMap((seconds) => {
        const run = new Simulation({ design: redisCluster, seed: 1, network });
        for (let i = 0; i < 6; i++) {
          const seeds = i === 0 ? [] : [run.host(0).address];
          const role = i < 3 ? { slots: slots[i] } : { replicaOf: `n${i - 3}` };
          run.add(`n${i}`, redisClusterConfig({ name: `n${i}`, seeds, ...role }));
        }
        run.run(30_000);
        let takenOver;
        run.on((_, { type }) => {
          if (type === 'promoted') takenOver ??= run.elapsedMs / 1000 - 30;
        });
        run.apply({ type: 'crash', node: 'n2' });
        if (seconds !== undefined)
          run.at(30_000 + seconds * 1000, () => run.apply({ type: 'restart', node: 'n2' }));
        run.run(end * 1000);
        const row = seconds === undefined ? 'never returns' : `returns after ${seconds} s`;
        const [silent, replica, master] = phases;
        const answered = Math.min(takenOver ?? Infinity, seconds ?? Infinity);
        const next = takenOver === answered ? replica : master;
        return [
          { row, phase: silent, from: 0, to: answered },
          { row, phase: next, from: answered, to: end },
        ];
      });
      return phaseRows(rows, { title: 'seconds after the crash', phases, end });
    },
  );
}

/** Serf: seconds until all nodes know a rumor. */
export function rumorPicture() {
  return draw(
    'How many seconds are O(log N) rounds?',
    'Time until all nodes know a rumor: means of three runs.',
    async ({ labelledLines }) => {
      const { rumor } = await compiled('entries/lab.js');
      const sizes = [10, 100, 1000, 10_000, 100_000, 1_000_000];
      const lines = [
        { name: 'Cassandra: 1 node each 1 s', mode: 'push-pull', fanout: 1, interval: 1 },
        { name: 'Serf: 3 nodes each 0.2 s', mode: 'push', fanout: 3, interval: 0.2 },
      ].map(({ name, mode, fanout, interval }) => {
        const points = sizes.map((nodes) => {
          const { roundsMean } = rumor({ mode, fanout, stop: 'none', nodes, runs: 3, seed: 1 });
          return { x: nodes, y: roundsMean * interval };
        });
        return { name, points };
      });
      return labelledLines(lines, { x: 'nodes', y: 'seconds', scale: 'linear' });
    },
  );
}

/** Akka: time until a new member is up. */
export function joinPicture() {
  return draw(
    'Akka: how long does a new member wait?',
    'Ten nodes. One of them lost its power 10 s before the new member came.',
    async ({ barRows }) => {
      const { akka } = await compiled('systems/akka/protocol.js');
      const { akkaConfig } = await compiled('systems/akka/config.js');
      const { Simulation } = await compiled('sim/simulation.js');
      const waits = (isBroken, stableAfterMs) => {
        const run = new Simulation({ design: akka, seed: 1, network });
        const add = (name) => {
          const seeds = run.hosts.length === 0 ? [] : [run.host(0).address];
          return run.add(name, akkaConfig({ name, seeds, stableAfterMs }));
        };
        for (let i = 0; i < 10; i++) add(`n${i}`);
        run.run(30_000);
        if (isBroken) run.apply({ type: 'power-off', node: 'n5' });
        run.run(10_000);
        const joining = add('new');
        const isUp = () => joining.protocol.ownMember.status === 'up';
        return run.runUntil(isUp, 120_000) ? (run.elapsedMs - 40_000) / 1000 : null;
      };
      const rows = [
        { row: 'all nodes answer', value: waits(false, 20_000) },
        { row: 'one does not answer', value: waits(true, 20_000) },
        { row: 'without split brain resolver', value: waits(true, 0), text: 'never' },
      ];
      return barRows(rows, 'seconds until it is up');
    },
  );
}

/** Fabric: share of the peers that have a block, over time. */
export function blocksPicture() {
  return draw(
    'Fabric: when does a peer get a block?',
    '20 blocks among 100 peers: pushed to three others each, once, and then pulled.',
    async () => {
      const { fabric } = await compiled('systems/fabric/protocol.js');
      const { fabricConfig } = await compiled('systems/fabric/config.js');
      const { Simulation } = await compiled('sim/simulation.js');
      const run = new Simulation({ design: fabric, seed: 1, network });
      for (let i = 0; i < 100; i++) {
        const seeds = i === 0 ? [] : [run.host(0).address];
        run.add(`n${i}`, fabricConfig({ name: `n${i}`, seeds }));
      }
      run.run(30_000);
      let publishedMs = 0;
      const delays = [];
      run.on((_, { type }) => {
        if (type === 'block-added') delays.push((run.elapsedMs - publishedMs) / 1000);
      });
      for (let block = 0; block < 20; block++) {
        publishedMs = run.elapsedMs;
        run.host(block).call((protocol, env) => protocol.publish(env, `block ${block}`));
        run.run(20_000);
      }
      const times = Array.from({ length: 101 }, (_, i) => i / 10);
      const values = times.map((seconds) => {
        const share = delays.filter((delay) => delay <= seconds).length / 2000;
        return { seconds, percent: 100 * share };
      });
      return lineView(
        values,
        'seconds',
        'seconds since the block was created',
        'peers that have it, %',
      );
    },
  );
}

/** Dynamo: writes that succeed while nodes are down. */
export function writesPicture() {
  return draw(
    'Dynamo: do writes succeed while nodes are down?',
    'Eight nodes; three store each value, and two must confirm. 40 writes for each point.',
    async () => {
      const { dynamo } = await compiled('systems/dynamo/protocol.js');
      const { dynamoConfig } = await compiled('systems/dynamo/config.js');
      const { HashRing } = await compiled('systems/dynamo/storage.js');
      const { Simulation } = await compiled('sim/simulation.js');
      const names = Array.from({ length: 8 }, (_, i) => `n${i}`);
      const keys = Array.from({ length: 40 }, (_, i) => `key ${i}`);
      const ring = new HashRing(names, 16);
      const values = names.flatMap((_, down) => {
        const run = new Simulation({ design: dynamo, seed: 1, network });
        for (const name of names) {
          const seeds = run.hosts.length === 0 ? [] : [run.host(0).address];
          run.add(name, dynamoConfig({ name, seeds }));
        }
        run.run(20_000);
        const failed = names.slice(8 - down);
        for (const node of failed) run.apply({ type: 'power-off', node });
        run.run(60_000);
        let stored = 0;
        run.on((_host, event) => {
          if (event.type === 'put-done' && event.isStored) stored++;
        });
        for (const key of keys) run.host(0).call((protocol, env) => protocol.put(env, key, 'x'));
        run.run(20_000);
        const hasHomes = (key) =>
          ring.nodesFor(key).filter((name, i) => i < 3 && !failed.includes(name)).length >= 2;
        const percent = (count) => (100 * count) / keys.length;
        return [
          { down, kind: 'sloppy quorum (Dynamo)', percent: percent(stored) },
          { down, kind: 'strict quorum', percent: percent(keys.filter(hasHomes).length) },
        ];
      });
      return lineView(values, 'down', 'nodes without power, of 8', 'successful writes, %');
    },
  );
}

/** Percentages over a number, with a line for each kind. */
function lineView(values, field, xTitle, yTitle) {
  const hasKinds = values[0].kind !== undefined;
  const legend = { orient: 'bottom', title: null, symbolOpacity: 1, labelLimit: 0 };
  const kind = { field: 'kind', type: 'nominal', sort: null, legend };
  return {
    width: 400,
    height: 200,
    data: { values },
    mark: { type: 'line', point: hasKinds && { size: 60 }, color: '#0072b2' },
    encoding: {
      x: { field, type: 'quantitative', title: xTitle, axis: { tickMinStep: 1, format: 'd' } },
      y: { field: 'percent', type: 'quantitative', title: yTitle, scale: { domain: [0, 100] } },
      ...(hasKinds && { color: kind, shape: kind }),
    },
  };
}
