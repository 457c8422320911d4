/** Runs a scenario of a mass start in a `World`, with the same `Cluster` as in production. */
import type { Io } from '../../../../cluster/io.ts';
import type { Outcome } from '../../../../sim/scenario/scenario-design.ts';
import { nodesOf } from '../../../../sim/scenario/scenario-nodes.ts';
import type { Scenario } from '../../../../sim/scenario/scenario.ts';
import { World } from '../../../../sim/testing/world.ts';
import { lastEntryMs } from '../application-scenario.ts';
import type { Command } from '../program.ts';
import { WorldRun } from '../world-run.ts';
import { Disturbances } from './disturbances.ts';
import { JoinProgram } from './join-program.ts';
import { CALM_MS, type JoinConfig, type SourceFault } from './join-scenario.ts';
import { Joiner } from './joiner.ts';

/** Interval at which a run checks whether it can end early. */
const STEP_MS = 250;

/** Runs a scenario until all joins have ended. Pass another build's `World` to test that build. */
export function runJoins(scenario: Scenario, BuildWorld = World): Promise<Outcome> {
  const { seed, network, cpu, faults, untilMs } = scenario;
  const world = new BuildWorld({
    seed,
    network,
    ...(cpu && { cpu }),
    faults: faults.filter((fault) => fault.type !== 'command'),
  });
  const run = new WorldRun(world);
  const program = new JoinProgram(run, new Disturbances(scenario));
  startProcesses(scenario, world, program);
  return run.outcome(async () => {
    const calmMs = lastEntryMs(nodesOf(scenario), faults);
    await world.run(Math.min(untilMs, calmMs));
    do await world.run(Math.max(0, Math.min(STEP_MS, untilMs - world.elapsedMs)));
    while (!program.isSettled && world.elapsedMs < untilMs);
    // A shrunk scenario ends at its violation, while other joins are still in progress.
    if (untilMs >= calmMs + CALM_MS) program.checkEnd();
  });
}

function startProcesses(scenario: Scenario, world: World, program: JoinProgram): void {
  const nodes = nodesOf(scenario);
  const names = new Set(nodes.map(({ name }) => name));
  for (const { name, atMs = 0, config } of nodes) {
    const { discovers, source, ...given }: JoinConfig = { ...scenario.config, ...config };
    // Shrinking removes processes, but leaves them in the seed lists.
    const seeds = ((given.seeds ?? []) as readonly string[]).filter((seed) => names.has(seed));
    const { ip } = world.start(name, async (io) => {
      const bootMs = world.elapsedMs;
      if (atMs > bootMs) await io.sleep(atMs - bootMs);
      const commands = scenario.faults.filter(
        (fault): fault is Command =>
          fault.type === 'command' && fault.node === name && fault.atMs >= bootMs,
      );
      const self = new Joiner(name, seeds, given.retry === true, world.elapsedMs);
      self.acceptsEmptyMap = given.startAloneAfterMs !== undefined || source?.fault === 'empty';
      self.blindUntilMs = source === undefined ? 0 : self.startMs + source.forMs;
      const own = {
        name: discovers === true ? undefined : name,
        seeds: source === undefined ? seeds : faultySource(io, seeds, source),
      };
      await program.run(io, self, { ...given, ...own, bind: ip, insecure: true }, commands);
      world.crash(name); // The process exits.
    });
  }
}

/** A `seeds` function that misbehaves for a while after the start of its process. */
function faultySource(io: Io, seeds: readonly string[], { fault, forMs }: SourceFault) {
  const untilMs = io.now() + forMs;
  return async (): Promise<readonly string[]> => {
    if (io.now() >= untilMs) return seeds;
    if (fault === 'failing') throw new Error('the registry is down');
    if (fault === 'slow') await io.sleep(untilMs - io.now());
    return fault === 'empty' ? [] : seeds;
  };
}
