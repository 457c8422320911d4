/**
 * Shrinks a failing scenario while the same checker still fails: shorter, fewer faults, fewer
 * nodes, a simpler network.
 *
 * The search is greedy, like delta debugging (Zeller, Hildebrandt 2002). It removes halves, then
 * quarters and so on, and keeps what still fails. A fault is removed together with its end, because
 * a fault that never ends excuses any failure. Nodes keep their names and addresses, and every name
 * has its own random stream, so that a removed part hardly changes the rest. The result is
 * deterministic.
 */
import { UsageError, type Address } from '../../../core/index.ts';
import { drawScenario } from '../../../sim/scenario/draw-scenario.ts';
import { runScenario } from '../../../sim/scenario/run-scenario.ts';
import type { Outcome } from '../../../sim/scenario/scenario-design.ts';
import type { Scenario, ScenarioFault, ScenarioNode } from '../../../sim/scenario/scenario.ts';
import type { Violation } from '../../../sim/checkers/checker.ts';
import { SCENARIO_DESIGNS } from '../../designs/scenario-designs.ts';
import { firstViolation } from './search.ts';

export interface Shrunk {
  readonly scenario: Scenario;
  readonly outcome: Outcome;
  readonly violation: Violation;
  /** Number of scenarios tried. */
  readonly runs: number;
}

export interface ShrinkOptions {
  /** Maximum number of scenarios to try; default 400. */
  readonly runsMax?: number;
  /** Called before each run. */
  readonly onRun?: (runs: number) => void;
  /** Returns undefined to skip a scenario. Default: runs one of the lab's designs. */
  readonly run?: (scenario: Scenario) => Outcome | undefined;
}

/** Yields each scenario to run, and takes its outcome: undefined if it cannot run. */
type Steps<Result = void> = Generator<Scenario, Result, Outcome | undefined>;

/** Shrinks a scenario whose first violation comes from `checker`. */
export function shrink(scenario: Scenario, checker: string, options: ShrinkOptions = {}): Shrunk {
  const steps = shrinkSteps(scenario, checker, options);
  const { run = outcomeOf } = options;
  let step = steps.next();
  while (step.done !== true) step = steps.next(run(step.value));
  return step.value;
}

/** Like `shrink`, but the caller runs the scenarios, so a run may be asynchronous. */
export function* shrinkSteps(
  scenario: Scenario,
  checker: string,
  options: ShrinkOptions = {},
): Steps<Shrunk> {
  const shrinker = new Shrinker(checker, options);
  yield* shrinker.start(drawScenario(scenario));
  let before: Scenario;
  do {
    before = shrinker.best.scenario;
    for (const step of [shorten, dropFaults, dropNodes, simplify]) yield* step(shrinker);
  } while (shrinker.best.scenario !== before);
  return shrinker.best;
}

function outcomeOf(scenario: Scenario): Outcome | undefined {
  try {
    return runScenario(scenario, SCENARIO_DESIGNS);
  } catch (error) {
    // After a removal, an address may be taken or a node missing.
    if (error instanceof UsageError) return undefined;
    throw error;
  }
}

class Shrinker {
  best!: Shrunk;
  readonly #checker: string;
  readonly #runsMax: number;
  readonly #onRun: (runs: number) => void;
  #runs = 0;

  constructor(checker: string, options: ShrinkOptions) {
    this.#checker = checker;
    this.#runsMax = options.runsMax ?? RUNS_MAX;
    this.#onRun = options.onRun ?? (() => {});
  }

  *start(scenario: Scenario): Steps {
    const first = yield* this.#run(scenario);
    if (first === undefined) {
      throw new UsageError('BAD_OPTION', `this scenario does not violate "${this.#checker}"`);
    }
    this.best = first;
  }

  /** Keeps a smaller scenario if the same checker fails. */
  *try(scenario: Scenario): Steps<boolean> {
    if (this.#runs >= this.#runsMax) return false;
    const shrunk = yield* this.#run(scenario);
    if (shrunk === undefined || lacksCause(shrunk, this.best.scenario)) return false;
    this.best = shrunk;
    return true;
  }

  *#run(scenario: Scenario): Steps<Shrunk | undefined> {
    this.#onRun(++this.#runs);
    const outcome = yield scenario;
    if (outcome === undefined) return undefined;
    const violation = firstViolation(outcome);
    if (violation?.checker !== this.#checker) return undefined;
    return { scenario, outcome, violation, runs: this.#runs };
  }
}

/** True if a broken member is not marked, but some of the faults that broke it were removed. */
function lacksCause({ scenario, violation }: Shrunk, before: Scenario): boolean {
  const { atMs, checker } = violation;
  const countOf = ({ faults }: Scenario): number =>
    faults.filter((fault) => fault.atMs <= atMs).length;
  const isMarkDue = scenario.checks.some(
    (check) => check.type === checker && 'markedAtMs' in check && check.markedAtMs === atMs,
  );
  return isMarkDue && countOf(scenario) < countOf(before);
}

/** Ends the scenario at the violation. */
function* shorten(shrinker: Shrinker): Steps {
  const { scenario, violation } = shrinker.best;
  const untilMs = Math.ceil(violation.atMs) + 1;
  if (untilMs >= scenario.untilMs) return;
  const faults = scenario.faults.filter(({ atMs }) => atMs <= untilMs);
  yield* shrinker.try({ ...scenario, untilMs, faults });
}

function* dropFaults(shrinker: Shrinker): Steps {
  const episodes = episodesOf(shrinker.best.scenario.faults);
  yield* leaveOut(episodes, (left) => {
    const faults = left.flat().sort((a, b) => a.atMs - b.atMs);
    return shrinker.try({ ...shrinker.best.scenario, faults });
  });
}

/**
 * Removes nodes with their own faults. Faults of several nodes stay for the others. At least one
 * seed remains, or one node if they discover each other.
 */
function* dropNodes(shrinker: Shrinker): Steps {
  const { nodes } = shrinker.best.scenario;
  if (typeof nodes === 'number') return;
  yield* leaveOut(nodes, function* (left) {
    const { checks, config, faults, ...rest } = shrinker.best.scenario;
    const places = new Set(left.map(({ address }) => address));
    const given = config['seeds'] as readonly Address[] | undefined;
    const seeds = given?.filter((seed) => places.has(seed));
    if ((seeds ?? left).length === 0) return false;
    return yield* shrinker.try({
      ...rest,
      config: { ...config, ...(seeds && { seeds }) },
      nodes: left,
      faults: faultsAmong(left, faults),
      checks: checks.map((check) =>
        'broken' in check
          ? {
              ...check,
              broken: check.broken.filter((node) => left.some(({ name }) => name === node)),
            }
          : check,
      ),
    });
  });
}

function faultsAmong(nodes: readonly ScenarioNode[], faults: readonly ScenarioFault[]) {
  const names = new Set(nodes.map(({ name }) => name));
  const left = (group: readonly string[]): string[] => group.filter((name) => names.has(name));
  return faults.flatMap((fault): ScenarioFault[] => {
    if ('node' in fault && fault.node !== undefined && !names.has(fault.node)) return [];
    if (fault.type === 'one-way-cut')
      return [{ ...fault, from: left(fault.from), to: left(fault.to) }];
    if (fault.type === 'pair-cut')
      return [{ ...fault, pairs: fault.pairs.filter((pair) => left(pair).length === 2) }];
    return [fault.type === 'partition' ? { ...fault, groups: fault.groups.map(left) } : fault];
  });
}

function* simplify(shrinker: Shrinker): Steps {
  const current = (): Scenario => shrinker.best.scenario;
  // Without identities, each forgery would be a violation.
  const forges = current().faults.some((fault) => 'command' in fault && fault.command === 'forge');
  for (const option of Object.keys(current().config)) {
    if (option === 'seeds' || (option === 'identities' && forges)) continue;
    const { [option]: _, ...config } = current().config;
    yield* shrinker.try({ ...current(), config });
  }
  const { cpu, ...withFreeCpu } = current();
  if (cpu !== undefined) yield* shrinker.try(withFreeCpu);
  const { loss, latency } = current().network;
  if (loss !== undefined) yield* shrinker.try({ ...current(), network: { latency } });
  if (latency.type !== 'constant') {
    const network = { ...current().network, latency: { type: 'constant', ms: 1 } as const };
    yield* shrinker.try({ ...current(), network });
  }
}

/** Leaves out halves, then quarters, then single items, as long as `keep` returns true. */
function* leaveOut<T>(all: readonly T[], keep: (left: readonly T[]) => Steps<boolean>): Steps {
  let left = all;
  for (let size = Math.ceil(left.length / 2); size >= 1; size = size === 1 ? 0 : size >> 1) {
    let from = 0;
    while (from < left.length) {
      const fewer = [...left.slice(0, from), ...left.slice(from + size)];
      if (yield* keep(fewer)) left = fewer;
      else from += size;
    }
  }
}

/** Groups each fault with its end. */
function episodesOf(faults: readonly ScenarioFault[]): ScenarioFault[][] {
  const episodes: ScenarioFault[][] = [];
  const open = new Map<string, ScenarioFault[]>();
  for (const fault of faults) {
    const { key, ends } = effectOf(fault);
    const started = open.get(key);
    if (ends && started !== undefined) {
      started.push(fault);
      open.delete(key);
      continue;
    }
    const episode = [fault];
    episodes.push(episode);
    if (!ends) open.set(key, episode);
  }
  return episodes;
}

/** The state that a fault changes, and if it restores that state. */
function effectOf(fault: ScenarioFault): { readonly key: string; readonly ends: boolean } {
  const { type, node = '', name = '' } = fault as { type: string; node?: string; name?: string };
  if (fault.type === 'command') {
    const { command, atMs } = fault;
    if (command === 'leave') return { key: `life ${node}`, ends: false };
    return { key: `command ${node} ${atMs}`, ends: false };
  }
  if (fault.type === 'wall-jump')
    return { key: `clock ${node} ${Math.abs(fault.byMs)}`, ends: fault.byMs < 0 };
  if (fault.type === 'throttle') return { key: `throttle ${node}`, ends: fault.quota === 1 };
  const pair = PAIRS[type] ?? { of: type, ends: isRecovery(fault) };
  return { key: `${pair.of} ${node}${name}`, ends: pair.ends };
}

/** True if the fault restores the normal state. */
function isRecovery(fault: object): boolean {
  const values: unknown[] = Object.values(fault);
  return ['sound', 'roomy', 'enough', 0].some((value) => values.includes(value));
}

/** Faults of different types that start and end the same state. */
const PAIRS: Readonly<Record<string, { readonly of: string; readonly ends: boolean }>> = {
  crash: { of: 'life', ends: false },
  'power-off': { of: 'life', ends: false },
  restart: { of: 'life', ends: true },
  pause: { of: 'pause', ends: false },
  resume: { of: 'pause', ends: true },
  starve: { of: 'starve', ends: false },
  feed: { of: 'starve', ends: true },
  partition: { of: 'cut', ends: false },
  'one-way-cut': { of: 'cut', ends: false },
  'pair-cut': { of: 'cut', ends: false },
  'udp-cut': { of: 'cut', ends: false },
  heal: { of: 'cut', ends: true },
};

/** Some seconds, because a scenario takes about ten milliseconds. */
const RUNS_MAX = 400;
