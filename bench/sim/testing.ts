import { World } from '../../src/entries/testing.ts';
import { CpuLoad } from '../support/cpu-load.ts';
import { count, type BenchOptions, type Measurement } from '../support/measurement.ts';

const NODES = 10;

/** Speed of simulated programs that wake up each second and sometimes restart. */
export async function* testing(options: BenchOptions): AsyncIterable<Measurement> {
  const seconds = options.quick ? 300 : 3_000;
  const world = new World();
  let wakes = 0;
  for (let i = 0; i < NODES; i++) {
    world.start(`n${i}`, async ({ name, joinCluster, sleep }) => {
      const cluster = await joinCluster({ name, seeds: i === 0 ? [] : ['n0'], retry: true });
      for (;;) {
        await sleep(1_000);
        if (cluster.members.size > 0) wakes++;
      }
    });
  }
  for (let at = 60; at < seconds; at += 60) {
    world.schedule({ atMs: at * 1_000, type: 'restart', node: `n${1 + ((at / 60) % 9)}` });
  }
  await world.run(1_000); // Warm up the code and let the nodes join.
  const busy = new CpuLoad();
  const begun = performance.now();
  await world.run(seconds * 1_000);
  const perSecond = (seconds * 1_000) / (performance.now() - begun);
  const on = `${count(seconds)} s, ${count(wakes)} wakes`;
  yield {
    what: 'simulated seconds per second',
    on: `${NODES} programs that wake each second, a restart a minute, ${on}; ${busy.text}`,
    measured: count(Math.round(perSecond)),
    target: '–',
    met: undefined,
  };
}
