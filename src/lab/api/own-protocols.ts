/** Measures and tests a user's own protocol from code, in the caller's thread. */
import { definedOnly } from '../../core/defined-only.ts';
import { parseScenario } from '../../sim/scenario/parse-scenario.ts';
import { parseField } from '../../sim/scenario/field-schemas.ts';
import { NODES_MAX, topologyFormat } from '../../sim/scenario/scenario-format.ts';
import type { Scenario } from '../../sim/scenario/scenario.ts';
import type { Topology } from '../../sim/scenario/topology.ts';
import type { ExampleName } from '../own/examples.ts';
import { readFaults, type FaultName } from '../own/fault-episodes.ts';
import type { GossipModule, GossipWorld, LabProgram } from '../own/gossip-program.ts';
import type { CheckName, OwnDesign } from '../own/own-design.ts';
import {
  NODES_DEFAULT,
  plainTimeline,
  RATE,
  ROUNDS,
  withOwnSettings,
} from '../own/own-scenarios.ts';
import { OwnSearch, SEARCH_DEFAULTS, type Finding } from '../own/own-search.ts';
import { assumptionOf, storyOf } from '../own/story.ts';
import { sizeOf } from '../own/topology.ts';
import {
  LOSS,
  readOption,
  refuse,
  RUNS,
  SEED,
  sizes,
  time,
  toggle,
  type Parameter,
} from '../basics/parameter.ts';
import { CPU } from '../runner/common-settings.ts';
import { startMeasures, type Measures } from '../scenario/measure-scenario.ts';
import { designOf, refuseUnknownOptions, warnOnce } from './options.ts';

interface DesignOptions<M extends object = object> {
  /** An agent function, a module from `import * as design`, or the name of an example. */
  readonly design: LabProgram | GossipModule<never, M> | ExampleName;
  /** The agent's second argument, like `--set`. */
  readonly options?: Readonly<Record<string, unknown>>;
  /** A name, or edges such as `[[0, 1], [1, 2]]`. Default: `full`. */
  readonly topology?: Topology;
  readonly nodes?: number;
  /** Default: 1. */
  readonly seed?: number;
}

export interface SimulateOptions<
  M extends object = Record<string, number>,
> extends DesignOptions<M> {
  /** Default: 60 s after the last entry of the timeline. */
  readonly rounds?: number;
  /** Unique writes per second, during the first half of the run. */
  readonly rate?: number;
  readonly loss?: number;
  /** CPU quota of each node, as a share of a core. Default: computing is free. */
  readonly cpu?: number;
  /** One-way latency in milliseconds. Default: 1 to 20. */
  readonly latency?: number;
  /** Faults and writes, as in a scenario file. Default: n0 writes x=A, if it has `write`. */
  readonly timeline?: readonly object[];
}

export interface SimulateResult<M extends object = Record<string, number>> {
  /** The result of `measure` in each round, from round 0. Empty without a `measure`. */
  readonly measures: (M & { readonly round: number })[];
  /** The final `state()` of each running node. */
  readonly states: GossipWorld['states'];
  /** The built-in measures of `sim run`, such as `messagesPerWrite`. */
  readonly totals: Measures;
  readonly traceHash: string;
}

export interface SearchOptions extends DesignOptions {
  /** Default: 200. */
  readonly seeds?: number;
  /** Overrides the module's `faults`. */
  readonly faults?: readonly FaultName[];
  /** Time from the last fault to the end of a run. Default: 120,000. */
  readonly settleMs?: number;
  /** Treats warnings as violations. */
  readonly strict?: boolean;
}

export interface SearchFinding {
  readonly seed: number;
  readonly message: string;
  /** What happened in the smallest failing run, one sentence per line. */
  readonly story: string;
  /** The smallest failing run. Save it as JSON to open it with `hearsay playground --run`. */
  readonly scenario: Scenario;
}

export interface SearchResult {
  /** At most one, because the search stops there. */
  readonly violations: SearchFinding[];
  readonly warnings: SearchFinding[];
  readonly checked: CheckName[];
  /** The faults that were injected. */
  readonly faults: FaultName[];
  /** Number of seeds that ran. */
  readonly seeds: number;
}

/**
 * Runs a protocol once and measures it. It does not call `check`.
 *
 * @throws UsageError BAD_OPTION for a bad option, or if the protocol throws
 */
export async function simulate<M extends object = Record<string, number>>(
  given: SimulateOptions<M>,
): Promise<SimulateResult<M>> {
  const rules = {
    nodes: sizes(1, NODES_MAX),
    rounds: ROUNDS,
    rate: RATE,
    loss: LOSS,
    latency: time(''),
    cpu: CPU,
  };
  const [design, options] = prepare(given, rules, 'timeline');
  const { latency, loss, nodes = sizeOf(design.topology) ?? NODES_DEFAULT, seed = 1 } = options;
  const { timeline = plainTimeline(design, options) } = options;
  const network = definedOnly({ latency, loss });
  const data = { design: 'own', nodes, seed, timeline, network, cpu: options.cpu };
  const scenario = parseScenario(withOwnSettings(design, data, options), { own: design });
  let finish!: ReturnType<typeof startMeasures>;
  const run = design.open(
    scenario,
    (observed, onCommand) => void (finish = startMeasures(observed, scenario, onCommand, design)),
    { measure: true },
  );
  const { error } = run.runUntil();
  if (error !== undefined) throw error;
  warnOfUnread(design);
  const { rounds = [], traceHash } = run.outcome;
  const measures = rounds as SimulateResult<M>['measures'];
  return { measures, states: run.states, totals: finish().measures, traceHash };
}

/**
 * Runs a protocol under random faults, and stops at the first violation.
 *
 * @throws UsageError BAD_OPTION for a bad option, or if there is nothing to check
 */
export async function search(given: SearchOptions): Promise<SearchResult> {
  const rules = { nodes: sizes(2, 1000), seeds: RUNS, settleMs: time(''), strict: toggle('') };
  const [design, read] = prepare(given, rules, 'faults');
  const options = { ...SEARCH_DEFAULTS, seed: 1, ...read };
  const faults = options.faults && readFaults(options.faults);
  const searched = new OwnSearch(design, { ...options, faults, build: '' });
  const [violations, warnings]: [SearchFinding[], SearchFinding[]] = [[], []];
  let seeds = 0;
  for (; seeds < options.seeds && violations.length === 0; seeds++) {
    for (const finding of searched.run(options.seed + seeds))
      (finding.isWarning ? warnings : violations).push(described(finding));
  }
  warnOfUnread(design);
  return { violations, warnings, checked: searched.checked, faults: searched.injected, seeds };
}

/** @param other an option that the caller checks itself */
function prepare<O extends DesignOptions>(
  given: O,
  ownRules: Readonly<Record<string, Parameter>>,
  other: keyof O & string,
): [OwnDesign, O] {
  const rules: typeof ownRules = { ...ownRules, seed: SEED };
  const known = ['design', 'options', 'topology', ...Object.keys(rules), other];
  refuseUnknownOptions(given, known);
  const entries = Object.entries(definedOnly(given)).map(([name, value]) => [
    name,
    name in rules ? readOption(name, rules[name]!, value) : value,
  ]);
  if (given.topology !== undefined) parseField(topologyFormat, given.topology, ['topology']);
  const design = designOf(given.design as GossipModule, given.options, given.topology);
  for (const name of design.ignoredExports)
    refuse(`design: ${name}(world) needs an agent that returns state()`);
  return [design, Object.fromEntries(entries) as O];
}

function described({ recording, scenario, violation }: Finding): SearchFinding {
  const sentences = storyOf(recording, 'en').map(({ text }) => text);
  const story = sentences.concat(assumptionOf(recording, 'en') ?? []).join('\n');
  return { seed: scenario.seed, message: violation.text, story, scenario };
}

function warnOfUnread({ name, unreadOptions }: OwnDesign): void {
  for (const option of unreadOptions)
    if (option !== 'intervalMs') warnOnce(`${name} never reads the option ${option}`);
}
