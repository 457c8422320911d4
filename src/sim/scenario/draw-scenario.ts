/** Makes the random choices of a timeline: the nodes of its shares, and the victims of churn. */
import { definedOnly } from '../../core/defined-only.ts';
import { Xoshiro128, type Random } from '../../core/index.ts';
import { churnsOf, type Churn } from './churn.ts';
import { RunningNodes } from './running-nodes.ts';
import { nodesOf, seedNames } from './scenario-nodes.ts';
import type { Scenario, ScenarioFault, ScenarioNode } from './scenario.ts';
import { allPairs, expandTimeline, type TimelineEntry } from './timeline.ts';

/**
 * Returns the scenario as its seed plays it, with every fault and node listed by name. Call it
 * before reading `faults` or `nodes`, and after the last change of the seed.
 */
export function drawScenario(given: Scenario): Scenario {
  if (given.timeline === undefined) return given;
  const { timeline, ...scenario } = given;
  const entries = timeline as readonly TimelineEntry[];
  const faults = [...expandTimeline(entries, scenario, ['timeline']), ...scenario.faults];
  const churns = churnsOf(entries, scenario, ['timeline']);
  if (churns.length === 0) return { ...scenario, faults };
  const places = new Places(nodesOf(scenario));
  const exits = replaceNodes(churns, { ...scenario, faults }, places);
  return {
    ...scenario,
    nodes: places.nodes,
    faults: [...faults.map((fault) => places.redirect(fault)), ...exits],
    churnPeriods: churns.map(({ fromMs, toMs }) => ({ fromMs, toMs })),
  };
}

/** Replaces running nodes other than the seeds. Returns the faults that end them. */
function replaceNodes(
  churns: readonly Churn[],
  scenario: Scenario,
  places: Places,
): ScenarioFault[] {
  const random = new Xoshiro128(scenario.seed, 'churn');
  const seeds = seedNames(scenario);
  const candidates = nodesOf(scenario).flatMap(({ name }) => (seeds.has(name) ? [] : name));
  const running = new RunningNodes(nodesOf(scenario));
  for (const fault of scenario.faults) running.add(fault);
  const drawFrom = (names: readonly string[]): string | undefined =>
    names[random.below(names.length)];
  return churns
    .flatMap((churn) => timesOf(churn, random).map((atMs) => ({ atMs, exit: churn.exit })))
    .toSorted((a, b) => a.atMs - b.atMs)
    .flatMap(({ atMs, exit }): ScenarioFault[] => {
      const isRunning = (name: string): boolean => running.has(name, atMs);
      // The first draw nearly always succeeds, which spares a pass over all nodes.
      const first = drawFrom(candidates)!;
      const place = isRunning(first) ? first : drawFrom(candidates.filter(isRunning));
      if (place === undefined) return [];
      const node = places.replace(place, atMs);
      return [
        exit === 'leave'
          ? { atMs, type: 'command', node, command: exit }
          : { atMs, type: exit, node },
      ];
    });
}

/**
 * Draws one time from each interval of the mean length. Even steps would keep in phase with the
 * timers of a protocol, and a Poisson process would need many more runs for the same precision.
 */
function timesOf({ fromMs, perMs, toMs }: Churn, random: Random): number[] {
  const length = Math.ceil((toMs - fromMs) * perMs);
  const times = Array.from({ length }, (_, i) => fromMs + (i + random.float()) / perMs);
  return times.map((atMs) => Math.floor(atMs) + 1).filter((atMs) => atMs <= toMs);
}

/** Each node of a scenario file has a place, which churn passes on to a newcomer. */
class Places {
  /** The file's nodes, then the newcomers. */
  readonly nodes: ScenarioNode[];
  /** By the name of the first holder. */
  readonly #holders: ReadonlyMap<string, ScenarioNode[]>;
  #number: number;

  constructor(nodes: readonly ScenarioNode[]) {
    this.nodes = [...nodes];
    this.#holders = new Map(nodes.map((node) => [node.name, [node]]));
    this.#number = nodes.length;
  }

  /** Adds a newcomer with a new name and address. Returns the name of the node that it replaces. */
  replace(place: string, atMs: number): string {
    const holders = this.#holders.get(place)!;
    const { cluster, config, name: replaces, zone } = holders.at(-1)!;
    while (this.#holders.has(`n${this.#number}`)) this.#number++;
    const inherited = definedOnly({ cluster, config, zone }) as Partial<ScenarioNode>;
    const newcomer = { ...inherited, name: `n${this.#number++}`, atMs, replaces };
    holders.push(newcomer);
    this.nodes.push(newcomer);
    return replaces;
  }

  /** A fault hits the holder of a place at its time. A cut separates later holders too. */
  redirect(fault: ScenarioFault): ScenarioFault {
    const all = (place: string): string[] => this.#holders.get(place)!.map(({ name }) => name);
    const allOf = (places: readonly string[]): string[] => places.flatMap((place) => all(place));
    if ('node' in fault && fault.node !== undefined) {
      const holder = this.#holders.get(fault.node)!.findLast(({ atMs = 0 }) => atMs <= fault.atMs);
      return { ...fault, node: holder?.name ?? fault.node };
    }
    return {
      ...fault,
      ...('groups' in fault && { groups: fault.groups.map(allOf) }),
      ...('from' in fault && { from: allOf(fault.from) }),
      ...('to' in fault && { to: allOf(fault.to) }),
      ...('pairs' in fault && {
        pairs: fault.pairs.flatMap(([a, b]) => allPairs(all(a), all(b), ['timeline'])),
      }),
    };
  }
}
