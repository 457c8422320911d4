/** Runs a scenario of counters in a `World`, with the same `Cluster` as in production. */
import type { Referee } from '../../../../cluster/options/referee.ts';
import type { Outcome } from '../../../../sim/scenario/scenario-design.ts';
import { nodesOf } from '../../../../sim/scenario/scenario-nodes.ts';
import type { Scenario } from '../../../../sim/scenario/scenario.ts';
import { memoryReferee } from '../../../../sim/testing/memory-referee.ts';
import { World } from '../../../../sim/testing/world.ts';
import { CALM_MS, lastEntryMs } from '../application-scenario.ts';
import type { Command } from '../program.ts';
import { WorldRun } from '../world-run.ts';
import { CounterProgram } from './counter-program.ts';
import { Counter } from './counter.ts';
import { WriteChecker } from './write-checker.ts';

/** Interval at which a run checks whether it can end early. */
const STEP_MS = 1000;

/** Runs a scenario until all calls have ended. Pass another build's `World` to test that build. */
export function runCounters(scenario: Scenario, BuildWorld = World): Promise<Outcome> {
  const { seed, network, faults, untilMs } = scenario;
  const world = new BuildWorld({
    seed,
    network,
    faults: faults.filter((fault) => fault.type !== 'command'),
  });
  const run = new WorldRun(world);
  const counters = startProcesses(scenario, world, run);
  const busy = (): Counter[] => counters.filter(({ pending, runs }) => runs && pending.size > 0);
  return run.outcome(async () => {
    const calmMs = lastEntryMs(nodesOf(scenario), faults);
    await world.run(Math.min(untilMs, calmMs));
    while (busy().length > 0 && world.elapsedMs < untilMs)
      await world.run(Math.min(STEP_MS, untilMs - world.elapsedMs));
    // A shrunk scenario ends at its violation, while other calls are still in progress.
    if (untilMs < calmMs + CALM_MS) return;
    for (const one of busy())
      run.report('no-hang', one, `${JSON.stringify([...one.pending][0])} has not finished`);
  });
}

/** Returns a list that grows with each start of a process. */
function startProcesses(scenario: Scenario, world: World, run: WorldRun): readonly Counter[] {
  const counters: Counter[] = [];
  const checker = new WriteChecker(run, counters, scenario);
  const referee = scenario.config.hasReferee === true ? memoryReferee() : undefined;
  // Such a function gives the voters no list, so the referee decides alone.
  const seeds = () => counters.filter((one) => one.runs && !one.isGuest).map(({ name }) => name);
  for (const { name, atMs = 0, config } of nodesOf(scenario)) {
    world.start(name, async (io) => {
      const bootMs = world.elapsedMs;
      if (atMs > bootMs) await io.sleep(atMs - bootMs);
      const commands = scenario.faults.filter(
        (fault): fault is Command =>
          fault.type === 'command' && fault.node === name && fault.atMs >= bootMs,
      );
      const self = new Counter(name, config?.guest === true);
      counters.push(self);
      io.signal.addEventListener('abort', () => (self.stopMs = run.now()));
      const own = referee && { seeds, referee: linkTo(referee, self, run) };
      const program = new CounterProgram(run, checker, io, self);
      await program.run({ ...config, ...own, retry: true }, commands);
      world.crash(name); // The process exits.
    });
  }
  return counters;
}

function linkTo(referee: Referee, self: Counter, run: WorldRun): Referee {
  const reach = (): Referee => {
    if (run.now() < self.refereeMs) throw new Error('the referee is unreachable');
    return referee;
  };
  return {
    read: async (request) => reach().read(request),
    async replace(request) {
      const answer = await reach().replace(request);
      if (answer.record !== undefined) self.ledMs = run.now();
      return answer;
    },
  };
}
