import { UsageError } from '../../core/index.ts';
import type { Violation } from '../../sim/checkers/checker.ts';
import { RunError } from '../../sim/run-error.ts';
import { scenarioDesign } from '../../sim/scenario/run-scenario.ts';
import type { ObservedHost, Outcome, RunObserver } from '../../sim/scenario/scenario-design.ts';
import type { ScenarioCommand, SteeredRun } from '../../sim/scenario/scenario-design.ts';
import { nodesOf, type GivenConfig } from '../../sim/scenario/scenario-nodes.ts';
import type { Scenario, ScenarioFault } from '../../sim/scenario/scenario.ts';
import { drawPeers } from '../membership/draw-peers.ts';
import { happenedFaults, lastingFaults } from '../scenario/lasting-faults.ts';
import type { FileError, OwnFile } from './own-file.ts';
import type { OwnConfig, OwnMessage, OwnOptions } from './own-node.ts';
import { ownProtocolDesign, type OwnEvent, type OwnProtocol } from './own-protocol.ts';
import { STORY_TEXTS } from './story-texts.ts';
import { Views, type Change, type Entry, type Flaw } from './views.ts';
import { OwnWrites } from './own-writes.ts';

/** Checks that the simulator makes during a run. They need only names and statuses. */
export const RUNNING_CHECKS: readonly string[] = ['completeness', 'accuracy'];
/** Checks that ask for a right end. A correct program may be wrong for a moment before it. */
export const FINAL_CHECKS: readonly string[] = ['convergence', 'data'];

/** With `map-set`, a file can run the same scenario as hearsay. */
export const WRITE_COMMANDS = ['write', 'map-set'];

export function keyAndValue(argument = ''): [key: string, value: string] {
  const at = argument.indexOf('=');
  return [argument.slice(0, at), argument.slice(at + 1)];
}

/** One run of a scenario with a user's file. */
export class OwnRun {
  readonly views = new Views();
  /** Gets each change of each node. */
  onEntry: ((entry: Entry) => void) | undefined;
  /** The error that has ended the run. */
  error: FileError | undefined;
  readonly #scenario: Scenario;
  readonly #run: SteeredRun;
  readonly #writes = new OwnWrites();

  /** @param complete returns the options of a node, given those of the scenario */
  constructor(
    file: OwnFile,
    scenario: Scenario,
    complete: (options: OwnOptions) => OwnOptions,
    observe?: RunObserver,
  ) {
    this.#scenario = scenario;
    const hosts = new Map<string, ObservedHost>();
    const guard: OwnFile['guard'] = (moment, run) => {
      try {
        file.guard(moment, run);
      } catch (error) {
        // The simulator would keep only a text of it.
        this.error = error as FileError;
        throw new RunError('the file threw', scenario.seed, moment.now, moment.name, error);
      }
    };
    const design = ownProtocolDesign({ ...file, guard }, hosts);
    const checks = scenario.checks.filter(({ type }) => RUNNING_CHECKS.includes(type));
    const write: ScenarioCommand<OwnProtocol, OwnMessage, OwnEvent> = (protocol, env, argument) => {
      const [key, value] = keyAndValue(argument);
      this.#writes.add(this.views, { node: protocol.name, key, value, atMs: this.elapsedMs });
      protocol.write(env, key, value);
    };
    const commands = Object.fromEntries(WRITE_COMMANDS.map((name) => [name, write]));
    const runs = scenarioDesign(design, configsOf(scenario, complete), commands);
    this.#run = runs.open({ ...scenario, checks, wire: false }, (run, onCommand) => {
      for (const host of run.hosts) hosts.set(host.name, host);
      run.on(({ name }, event) => {
        if ('change' in (event as OwnEvent))
          this.#apply(name, (event as { change: Change }).change);
      });

      observe?.(run, onCommand);
    });
    for (const fault of scenario.faults) this.#watch(fault);
  }

  get elapsedMs(): number {
    return this.#run.observed.elapsedMs;
  }

  runUntil(atMs = this.#scenario.untilMs): this {
    this.#run.runUntil(atMs);
    return this;
  }

  add(fault: ScenarioFault): void {
    this.#run.add(fault);
    this.#watch(fault);
  }

  /** What is wrong now. */
  get flaw(): Flaw | undefined {
    return this.views.flaw ?? this.#writes.flawIn(this.views);
  }

  /** The result at the end of the run. */
  get outcome(): Outcome {
    const { outcome } = this.#run;
    const flaw = this.error === undefined && isJudged(this.#scenario) ? this.flaw : undefined;
    if (flaw === undefined) return outcome;
    const violation: Violation = {
      checker: CHECKERS[flaw.type],
      atMs: this.#scenario.untilMs,
      node: flaw.node,
      text: STORY_TEXTS.en.flaws[flaw.type](flaw),
    };
    return { ...outcome, violations: [...outcome.violations, violation] };
  }

  #watch(fault: ScenarioFault): void {
    if (fault.type !== 'crash' && fault.type !== 'power-off') return;
    const { observed } = this.#run;
    observed.at(fault.atMs, () => {
      const { isUp } = observed.hosts.find(({ name }) => name === fault.node)!;
      if (!isUp) this.#apply(fault.node, { type: 'ended' });
    });
  }

  #apply(node: string, change: Change): void {
    if (change.type === 'started' || change.type === 'ended') this.#writes.excuse(node);
    this.views.apply(node, change);
    this.onEntry?.({ ...change, atMs: this.elapsedMs, node });
  }
}

const CHECKERS = {
  ghost: 'completeness',
  missing: 'convergence',
  different: 'data',
  lost: 'data',
  stale: 'data',
};

/** True if the scenario asks for a right end, and leaves the time for it. */
export function isJudged(scenario: Scenario): boolean {
  const { cutsMs, paused } = lastingFaults(scenario);
  const calmMs = scenario.untilMs - lastFaultMs(scenario);
  return (
    cutsMs.length + paused.length === 0 &&
    scenario.checks.some(
      (check) => (check.type === 'convergence' || check.type === 'data') && check.boundMs <= calmMs,
    )
  );
}

export function lastFaultMs(scenario: Scenario): number {
  const starts = nodesOf(scenario).map(({ atMs = 0 }) => atMs);
  return Math.max(happenedFaults(scenario).at(-1)?.atMs ?? 0, ...starts);
}

/** The option `peers` is a list of names, or a number of random others. */
export function configsOf(
  scenario: Scenario,
  complete: (options: OwnOptions) => OwnOptions,
): (given: GivenConfig) => OwnConfig {
  if (nodesOf(scenario).some(({ member }) => member !== undefined))
    throw new UsageError('BAD_OPTION', 'member: the nodes of a file cannot share a name');
  const all = nodesOf(scenario).map(({ name }) => name);
  const names = new Set(all);
  const drawn: number[][][] = [];
  return ({ name, seeds: _seeds, ...given }) => {
    const options = complete(given);
    let { peers = all } = options;
    if (typeof peers === 'number' && Number.isInteger(peers) && peers >= 0) {
      const lists = (drawn[peers] ??= drawPeers(all.length, peers, scenario.seed));
      peers = lists[all.indexOf(name)]!.map((i) => all[i]);
    }
    if (!Array.isArray(peers) || !peers.every((peer: string) => names.has(peer)))
      throw new UsageError('BAD_OPTION', 'peers: give a number, or a list of names such as [n0]');
    return { name, names, options, peers: (peers as string[]).filter((peer) => peer !== name) };
  };
}
