/** CPU time of idle processes that found each other on one machine, beside the last release. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { compared, inTurn, usableSystems, type Figures } from '../load/rounds.ts';
import type { BenchOptions, Measurement } from '../support/measurement.ts';
import { profile } from '../support/steps.ts';
import { Deployment, PROCESSES } from './deployment.ts';

const BARE = 'an idle process, % of a core';
const EQUIPPED = 'an idle process with a cache and a singleton, % of a core';

export async function* rest(options: BenchOptions): AsyncIterable<Measurement> {
  const { quick, rounds = quick ? 1 : 3, seconds = quick ? 5 : 30 } = options;
  const waitSeconds = quick ? 5 : 40;
  const systems = yield* usableSystems(options, ['hearsay', 'released']);
  const results = new Map(systems.map((system) => [system, [] as Figures[]]));

  async function measure(one: Deployment, isBare: boolean, round: number): Promise<void> {
    if (!isBare) await one.ask('useCacheAndSingleton');
    await sleep(1000 * waitSeconds);
    const name = `rest-${isBare ? 'bare' : 'cache'}-${one.system}`;
    const save = await profile(one.peers, options.profile, name);
    const from = one.costs();
    await sleep(1000 * seconds);
    const to = one.costs();
    await save();
    const statuses = await one.ask('status');
    for (const { members } of statuses) assert.equal(members, PROCESSES);
    assert.equal(statuses.filter(({ isSingleton }) => isSingleton).length, isBare ? 0 : 1);
    const percent = (100 * (to.cpuMs - from.cpuMs)) / (to.atMs - from.atMs) / PROCESSES;
    (results.get(one.system)![round] ??= {})[isBare ? BARE : EQUIPPED] = percent;
  }

  for (let round = 0; round < rounds; round++) {
    await Deployment.run(inTurn([...systems, ...systems], round), (all) =>
      Promise.all(all.map((one, i) => measure(one, i < systems.length, round))),
    );
  }
  const goals = { [BARE]: { released: 1.1 }, [EQUIPPED]: { released: 1.1 } };
  yield* compared(results, `${seconds} s, after ${waitSeconds} s`, goals);
}
