/** Runs a scenario of counters in a `World`, with the same `Cluster` as in production. */
import type { Outcome } from '../../../../sim/scenario/scenario-design.ts';
import { nodesOf } from '../../../../sim/scenario/scenario-nodes.ts';
import type { Scenario } from '../../../../sim/scenario/scenario.ts';
import { World } from '../../../../sim/testing/world.ts';
import { CALM_MS, lastEntryMs } from '../application-scenario.ts';
import type { Command } from '../program.ts';
import { WorldRun } from '../world-run.ts';
import { CounterProgram } from './counter-program.ts';
import { Counter } from './counter.ts';
import { Infrastructure } from './setup.ts';
import { WriteChecker } from './write-checker.ts';

/** Interval at which a run checks whether it can end early. */
const STEP_MS = 1000;

/** Runs a scenario until all calls have ended. Pass another build's `World` to test that build. */
export function runCounters(scenario: Scenario, BuildWorld = World): Promise<Outcome> {
  const { seed, network, cpu, faults, untilMs } = scenario;
  const world = new BuildWorld({
    seed,
    network,
    ...(cpu && { cpu }),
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
    const calls = busy().map((one) => ({ one, call: [...one.pending][0]! }));
    // An audit waits for the other calls, so they come first.
    for (const { call, one } of calls.toSorted((a, b) => a.call.atMs - b.call.atMs))
      run.report('no-hang', one, `${JSON.stringify(call)} has not finished`);
  });
}

/** Returns a list that grows with each start of a process. */
function startProcesses(scenario: Scenario, world: World, run: WorldRun): readonly Counter[] {
  const counters: Counter[] = [];
  const checker = new WriteChecker(run, counters, scenario);
  const infrastructure = new Infrastructure(scenario, world, counters);
  const stage = { run, checker, counters, setup: scenario.config };
  for (const { name, atMs = 0, config } of nodesOf(scenario)) {
    world.start(name, async (io) => {
      const bootMs = world.elapsedMs;
      if (atMs > bootMs) await io.sleep(atMs - bootMs);
      const commands = scenario.faults.filter(
        (fault): fault is Command =>
          fault.type === 'command' && fault.node === name && fault.atMs >= bootMs,
      );
      const self = new Counter(name, config?.guest === true, run.now());
      counters.push(self);
      io.signal.addEventListener('abort', () => {
        self.stopMs = run.now();
        checker.handleEnd(self);
      });
      const options = { ...config, ...infrastructure.optionsFor(self), retry: true };
      await new CounterProgram(stage, io, self).run(options, commands);
      world.crash(name); // The process exits.
    });
  }
  return counters;
}
