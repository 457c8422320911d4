/** Runs a scenario of calls in a `World`, with the same `Cluster` as in production. */
import type { Outcome } from '../../../../sim/scenario/scenario-design.ts';
import { nodesOf } from '../../../../sim/scenario/scenario-nodes.ts';
import type { Scenario } from '../../../../sim/scenario/scenario.ts';
import { World } from '../../../../sim/testing/world.ts';
import { lastEntryMs } from '../application-scenario.ts';
import type { Command } from '../program.ts';
import { WorldRun } from '../world-run.ts';
import { CallChecker } from './call-checker.ts';
import { runCallProgram } from './call-program.ts';
import type { Stage } from './caller.ts';
import { History } from './history.ts';
import { ShareChecker } from './share-checker.ts';
import { TurnChecker } from './turn-checker.ts';
import { WaitChecker } from './wait-checker.ts';

/** Interval of the checks for waits and shares. */
const STEP_MS = 250;
const LEAVE_TIMEOUT_MS = 30_000;

/** Runs a scenario until all calls have ended. Pass another build's `World` to test that build. */
export function runCalls(scenario: Scenario, BuildWorld = World): Promise<Outcome> {
  const { seed, network, faults, untilMs } = scenario;
  const world = new BuildWorld({
    seed,
    network,
    faults: faults.filter((fault) => fault.type !== 'command'),
  });
  const [run, history] = [new WorldRun(world), new History(scenario)];
  const [checker, turns] = [new CallChecker(run, history), new TurnChecker(run, history)];
  startProcesses(scenario, world, { run, history, checker, turns });
  const checkers = [new WaitChecker(run, history), new ShareChecker(run, history)];
  const lastMs = lastEntryMs(nodesOf(scenario), faults);
  return run.outcome(async () => {
    for (let isBusy = true; (isBusy || run.now() <= lastMs) && run.now() < untilMs;) {
      await world.run(Math.min(STEP_MS, untilMs - run.now()));
      isBusy = checkers.map((each) => each.check()).includes(true);
    }
  });
}

function startProcesses(scenario: Scenario, world: World, stage: Stage): void {
  const leaveTimeoutMs = Number(scenario.config.leaveTimeoutMs ?? LEAVE_TIMEOUT_MS);
  for (const { name, atMs = 0 } of nodesOf(scenario)) {
    world.start(name, async (io) => {
      const bootMs = world.elapsedMs;
      if (atMs > bootMs) await io.sleep(atMs - bootMs);
      const commands = scenario.faults.filter(
        (fault): fault is Command =>
          fault.type === 'command' && fault.node === name && fault.atMs >= bootMs,
      );
      await runCallProgram(stage, io, leaveTimeoutMs, commands);
      world.crash(name); // The process exits.
    });
  }
}
