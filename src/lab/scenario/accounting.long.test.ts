/** Every change that a run begins to measure ends as finished, unfinished or removed. */
import { expect, test } from 'vitest';
import { isLive, Xoshiro128 } from '../../core/index.ts';
import { drawScenario } from '../../sim/scenario/draw-scenario.ts';
import { parseScenario } from '../../sim/scenario/parse-scenario.ts';
import { runScenario } from '../../sim/scenario/run-scenario.ts';
import type { ObservedRun } from '../../sim/scenario/scenario-design.ts';
import { nodesOf } from '../../sim/scenario/scenario-nodes.ts';
import type { Scenario } from '../../sim/scenario/scenario.ts';
import { SCENARIO_DESIGNS } from '../designs/scenario-designs.ts';
import { COMPARED_DESIGNS } from '../sweep/compare-systems.ts';
import { measureScenario } from './measure-scenario.ts';

function randomScenario(design: string, seed: number): Scenario {
  const random = new Xoshiro128(seed, design);
  const timeline = Array.from({ length: 1 + random.below(3) }, (_, i) => {
    const [atMs, forMs] = [1000 + 10 * random.below(3000) + i, 10 * (1 + random.below(2500))];
    const node = `${10 + random.below(30)}%`;
    return [
      { atMs, type: 'crash', node },
      { atMs, type: 'crash', node, forMs },
      { atMs, type: 'power-off', node, forMs },
      { atMs, type: 'partition', groups: [node], forMs },
      { atMs, type: 'churn', rate: '20/min', exit: 'power-off', forMs },
    ][random.below(5)];
  });
  const data = { design, seed, nodes: 6 + random.below(6), start: 'converged', timeline };
  // At a whole second, a protocol's timer could fire between the two counts.
  return drawScenario(parseScenario({ ...data, untilMs: 45_007 }));
}

/** Counts from the timeline and the member lists alone, without any event or measure. */
function countByHand(run: ObservedRun, scenario: Scenario) {
  const counts = { crashes: 0, joins: 0, unknownCrashes: 0, stopped: 0 };
  const hosts = new Map(run.hosts.map((host) => [host.name, host]));
  const running = new Set(nodesOf(scenario).flatMap(({ atMs, name }) => (atMs ? [] : name)));
  /** For each node that is down, those that have run since before its crash. */
  const witnesses = new Map<string, Set<string>>();
  const close = (name: string) => {
    const { isUp, self } = hosts.get(name)!;
    if (running.delete(name) && !isUp) counts.stopped++;
    const lists = (other: string) =>
      hosts.get(other)!.isUp &&
      [...hosts.get(other)!.protocol.members()].some((m) => m.peer === self && isLive(m.status));
    if (witnesses.get(name)?.values().some(lists)) counts.unknownCrashes++;
    witnesses.delete(name);
  };
  const starts = nodesOf(scenario).flatMap(({ atMs, name: node }) =>
    atMs ? { atMs, node, type: 'restart' } : [],
  );
  for (const { atMs, node, type } of [...starts, ...scenario.faults] as typeof starts) {
    if (!/crash|power-off|restart/.test(type)) continue;
    run.at(atMs - 1e-3, () => {
      if (type !== 'restart' && !running.has(node)) return;
      close(node);
      for (const others of witnesses.values()) others.delete(node);
      if (type === 'restart') running.add(node);
      else witnesses.set(node, new Set(running));
      counts[type === 'restart' ? 'joins' : 'crashes']++;
    });
  }
  run.at(scenario.untilMs, () => [...hosts.keys()].forEach(close));
  return counts;
}

test.for(COMPARED_DESIGNS)('%s accounts for every change and node', (design) => {
  let unfinished = 0;
  for (let seed = 1; seed <= 25; seed++) {
    const scenario = randomScenario(design, seed);
    let counts!: ReturnType<typeof countByHand>;
    runScenario(scenario, SCENARIO_DESIGNS, (run) => (counts = countByHand(run, scenario)));
    const { measures } = measureScenario(scenario);
    const count = (key: string) => measures[key] ?? 0;
    const all = (kind: string) =>
      count(`${kind}Finished`) + count(`${kind}Unfinished`) + count(`${kind}Removed`);
    // A node that its protocol has stopped never learns of a crash either.
    const unknown = counts.stopped > 0 ? Math.min : (measured: number) => measured;
    expect({
      seed,
      crashes: all('crash'),
      joins: all('join'),
      unknownCrashes: unknown(count('crashUnfinished'), counts.unknownCrashes),
      stopped: count('stoppedNodes'),
    }).toEqual({ seed, ...counts });
    unfinished += count('crashUnfinished');
  }
  expect(unfinished).toBeGreaterThan(0);
});
