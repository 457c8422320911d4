/** Runs a scenario of an application in a `World`, with the same `Cluster` as in production. */
import { episodesOf, inForce } from '../../../sim/scenario/episodes.ts';
import type { Outcome } from '../../../sim/scenario/scenario-design.ts';
import { nodesOf } from '../../../sim/scenario/scenario-nodes.ts';
import type { Scenario } from '../../../sim/scenario/scenario.ts';
import { World } from '../../../sim/testing/world.ts';
import { shrinkSteps, type ShrinkOptions, type Shrunk } from '../search/shrink.ts';
import { AppProcess, type Observed, type ProcessConfig } from './app-process.ts';
import { CALM_MS, lastEntryMs } from './application-scenario.ts';
import { Application, type Command } from './program.ts';
import { WorldRun } from './world-run.ts';

/** A cluster must stay settled for longer than a round of its comparisons of events. */
const STEP_MS = 1000;
const SETTLED_STEPS = 4;
/** Time for the last reads, which may ask other members. */
const LAST_READS_MS = 5000;

/** Runs a scenario until its cluster has settled, or until a program or a handler throws. */
export async function runApplication(scenario: Scenario): Promise<Outcome> {
  const { seed, network, faults, untilMs } = scenario;
  const world = new World({
    seed,
    network,
    faults: faults.filter((fault) => fault.type !== 'command'),
  });
  const observer = new Observer(world, faults);
  const application = new Application(observer);
  startProcesses(scenario, world, observer, application);
  return observer.outcome(async () => {
    const calmMs = lastEntryMs(nodesOf(scenario), faults);
    await world.run(Math.min(untilMs, calmMs));
    // Most clusters settle within seconds, and the rest of the calm would only cost time.
    for (let steps = 0; steps < SETTLED_STEPS && world.elapsedMs < untilMs;) {
      await world.run(Math.min(STEP_MS, untilMs - world.elapsedMs));
      steps = application.isSettled ? steps + 1 : 0;
    }
    // A reduced scenario ends at its violation, when much is still on its way.
    if (untilMs >= calmMs + CALM_MS) {
      await world.until(application.checkEnd(), LAST_READS_MS);
    }
  });
}

/** Shrinks a scenario of an application. Its first violation must be that of `checker`. */
export async function shrinkApplication(
  scenario: Scenario,
  checker: string,
  options?: ShrinkOptions,
  run = runApplication,
): Promise<Shrunk> {
  const steps = shrinkSteps(scenario, checker, options);
  let step = steps.next();
  while (step.done !== true) step = steps.next(await run(step.value));
  return step.value;
}

/** All machines exist from the beginning, so that a partition can name those that start later. */
function startProcesses(
  scenario: Scenario,
  world: World,
  observer: Observer,
  application: Application,
): void {
  for (const { name, atMs = 0, config: own } of nodesOf(scenario)) {
    const config: ProcessConfig = { ...scenario.config, ...own };
    const { version: _, ...options } = config;
    const commands = scenario.faults.filter(
      (fault): fault is Command => fault.type === 'command' && fault.node === name,
    );
    const process = world.start(name, async (io) => {
      await io.sleep(atMs);
      const self = new AppProcess(process, config, world.elapsedMs);
      application.noteStart();
      observer.processes.push(self);
      await application.run(io, self, options, commands);
      world.crash(name); // The process exits.
    });
  }
}

class Observer extends WorldRun implements Observed {
  readonly processes: AppProcess[] = [];
  readonly #faults: Scenario['faults'];

  constructor(world: World, faults: Scenario['faults']) {
    super(world);
    this.#faults = faults;
  }

  wasBroken(fromMs: number, toMs: number): boolean {
    const outages = inForce(episodesOf(this.#faults, 'outage'), fromMs, toMs);
    if (outages.some((outage) => outage.fromMs >= fromMs)) return true;
    return inForce(episodesOf(this.#faults, 'cut'), fromMs, toMs).length > 0;
  }
}
