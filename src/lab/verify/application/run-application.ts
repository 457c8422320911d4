/** Runs a scenario of an application in a `World`, with the same `Cluster` as in production. */
import type { Violation } from '../../../sim/checkers/checker.ts';
import { episodesOf, inForce } from '../../../sim/scenario/episodes.ts';
import type { Outcome } from '../../../sim/scenario/scenario-design.ts';
import { nodesOf } from '../../../sim/scenario/scenario-nodes.ts';
import type { Scenario } from '../../../sim/scenario/scenario.ts';
import { WorldError } from '../../../sim/testing/world-error.ts';
import { World } from '../../../sim/testing/world.ts';
import { shrinkSteps, type ShrinkOptions, type Shrunk } from '../search/shrink.ts';
import { AppProcess, type Observed, type ProcessConfig } from './app-process.ts';
import { CALM_MS, lastEntryMs } from './application-scenario.ts';
import { Application, type Command } from './program.ts';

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
  let failure: Outcome['failure'];
  try {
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
  } catch (error) {
    if (!(error instanceof WorldError)) throw error;
    failure = { node: '', atMs: error.elapsedMs, text: error.summary };
  }
  const { counters, marks } = world.counts;
  const outcome = {
    traceHash: world.trace(),
    counters,
    violations: observer.violations,
    marks: Object.fromEntries([...marks, ...observer.marks]),
    ...(failure && { failure }),
  };
  world.close();
  return outcome;
}

/** Shrinks a scenario of an application. Its first violation must be that of `checker`. */
export async function shrinkApplication(
  scenario: Scenario,
  checker: string,
  options?: ShrinkOptions,
): Promise<Shrunk> {
  const steps = shrinkSteps(scenario, checker, options);
  let step = steps.next();
  while (step.done !== true) step = steps.next(await runApplication(step.value));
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

class Observer implements Observed {
  readonly processes: AppProcess[] = [];
  readonly violations: Violation[] = [];
  readonly marks = new Map<string, number>();
  readonly #world: World;
  readonly #faults: Scenario['faults'];

  constructor(world: World, faults: Scenario['faults']) {
    this.#world = world;
    this.#faults = faults;
  }

  now(): number {
    return this.#world.elapsedMs;
  }

  wasBroken(fromMs: number, toMs: number): boolean {
    const outages = inForce(episodesOf(this.#faults, 'outage'), fromMs, toMs);
    if (outages.some((outage) => outage.fromMs >= fromMs)) return true;
    return inForce(episodesOf(this.#faults, 'cut'), fromMs, toMs).length > 0;
  }

  report(checker: string, { name: node }: AppProcess, text: string): void {
    this.violations.push({ checker, atMs: this.now(), node, text });
  }

  mark(name: string): void {
    this.marks.set(name, (this.marks.get(name) ?? 0) + 1);
  }
}
