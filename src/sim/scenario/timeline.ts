/** Expands the timeline of a scenario file: one fault for each node and each repetition. */
import { Xoshiro128 } from '../../core/index.ts';
import { endOf, isCut, isLasting, withoutEarlyEnds } from './fault-ends.ts';
import { FieldError, type FieldPath } from './field-error.ts';
import { isShare, NodeNames, sharePicker, type PickShare } from './node-names.ts';
import { RunningNodes } from './running-nodes.ts';
import { nodesOf, seedNames } from './scenario-nodes.ts';
import type { Scenario, ScenarioFault } from './scenario.ts';

/** An entry as written. Its other fields are those of the fault. */
export type TimelineEntry = Readonly<Record<string, unknown>> & {
  readonly atMs: number;
  /** Time from one node to the next. */
  readonly stepMs?: number;
  /** Time between two repetitions. */
  readonly everyMs?: number;
  readonly times?: number;
  readonly forMs?: number;
};

/** The nodes that a share stood for: `count` of the `running` ones. */
export interface ShareDraw {
  readonly share: number;
  readonly count: number;
  readonly running: number;
}

/** More would take minutes and gigabytes. */
const FAULTS_MAX = 1_000_000;
const PAIRS_MAX = 1_000_000;

export function isChurn({ type }: TimelineEntry): boolean {
  return type === 'churn';
}

export function hasShare({ from, groups, node, pairs, to }: TimelineEntry): boolean {
  return [from, groups, node, pairs, to].flat(3).some((given) => isShare(given));
}

/**
 * Returns the faults of all entries except churn. The seed decides which nodes a share stands for.
 *
 * @throws FieldError if a node is unknown, or the repetitions are too many
 */
export function expandTimeline(
  entries: readonly TimelineEntry[],
  scenario: Pick<Scenario, 'config' | 'network' | 'nodes' | 'seed'>,
  path: FieldPath,
  onDraw?: (draw: ShareDraw) => void,
): ScenarioFault[] {
  const nodes = nodesOf(scenario);
  const running = new RunningNodes(nodes);
  const names = new NodeNames(nodes.map(({ name }) => name));
  // Without a seed, the newcomers of a churn couldn't join.
  const spared = entries.some((entry) => isChurn(entry)) ? seedNames(scenario) : new Set<string>();
  let count = 0;
  const repetitions = entries.flatMap((entry, i) => {
    checkRepetitions(entry, [...path, i]);
    checkCount((count += entry.times ?? 1), [...path, i]);
    if (isChurn(entry)) return [];
    const candidates = { names, running, spared, seed: scenario.seed, onDraw };
    const select = selectorOf(entry, [...path, i], candidates);
    return startsOf(entry).map((atMs) => ({ atMs, i, select, faults: [] as ScenarioFault[] }));
  });
  count = 0;
  const ends = new Map<ScenarioFault, ScenarioFault>();
  // In order of time, because a share is drawn from the nodes that earlier faults leave running.
  for (const repetition of repetitions.toSorted((a, b) => a.atMs - b.atMs)) {
    const { atMs, i, select } = repetition;
    const { forMs, type } = entries[i]!;
    const selected = select(atMs);
    if (selected === undefined) continue;
    const starts = faultsOf({ ...entries[i]!, ...selected, atMs }, i);
    const timed = forMs !== undefined && isLasting(type) ? starts : [];
    const ending = timed.map((start) => endOf(start, forMs!, scenario.network));
    for (const [at, end] of ending.entries()) ends.set(end, starts[at]!);
    repetition.faults = [...starts, ...ending];
    checkCount((count += repetition.faults.length), [...path, i]);
    for (const fault of repetition.faults) running.add(fault);
  }
  return withoutEarlyEnds(
    repetitions.flatMap(({ faults }) => faults),
    ends,
  );
}

/** The time of each repetition of an entry. */
export function startsOf({ atMs, everyMs = 0, times = 1 }: TimelineEntry): number[] {
  return Array.from({ length: times }, (_, repetition) => atMs + repetition * everyMs);
}

function checkRepetitions(entry: TimelineEntry, path: FieldPath): void {
  const { everyMs, forMs = 0, node, times, type } = entry;
  if ((everyMs === undefined) !== (times === undefined)) {
    throw new FieldError(path, 'set both `everyMs` and `times`, or neither of them');
  }
  // A share hits other nodes each time.
  if ((isLasting(type) || isChurn(entry)) && forMs > (everyMs ?? Infinity) && !isShare(node)) {
    throw new FieldError([...path, 'forMs'], 'the repetitions would overlap: raise `everyMs`');
  }
  if ((type === 'resume' || type === 'feed') && hasShare(entry)) {
    const text = 'a share only picks running nodes: set `forMs` on the fault that this should end';
    throw new FieldError([...path, 'node'], text);
  }
}

function checkCount(count: number, path: FieldPath): void {
  if (count > FAULTS_MAX)
    throw new FieldError([...path, 'times'], `use at most ${FAULTS_MAX} faults in total`);
}

/** The faults of one repetition, whose nodes are selected, without their ends. */
function faultsOf(
  { atMs, stepMs = 0, everyMs: _every, times: _times, node, ...rest }: TimelineEntry,
  index: number,
): ScenarioFault[] {
  const targets = (node as string[] | undefined)?.map((name) => ({ node: name })) ?? [{}];
  const timed = (fault: object): ScenarioFault[] =>
    targets.map(
      (target, step) => ({ atMs: atMs + step * stepMs, ...fault, ...target }) as ScenarioFault,
    );
  const { forMs, ...fault } = rest;
  if (forMs === undefined || !isLasting(rest['type'])) return timed(rest);
  // A heal without a name would end the other cuts too.
  return timed(isCut(rest['type']) ? { name: `#${index + 1}`, ...fault } : fault);
}

interface Candidates {
  readonly names: NodeNames;
  readonly running: RunningNodes;
  /** A share includes these nodes only if it needs them. */
  readonly spared: ReadonlySet<string>;
  readonly seed: number;
  readonly onDraw: ((draw: ShareDraw) => void) | undefined;
}

/** Returns a function that selects the nodes of an entry at a time, unless a share finds none. */
function selectorOf(
  entry: TimelineEntry,
  path: FieldPath,
  { names, onDraw, running, seed, spared }: Candidates,
): (atMs: number) => object | undefined {
  const fixed = selectedNodes(entry, names, path, () => []);
  if (!hasShare(entry)) return () => fixed;
  const named = new Set(Object.values(fixed).flat(2));
  const random = new Xoshiro128(seed, `nodes of entry ${path.at(-1)}`);
  const rankOf = (name: string): number =>
    2 * Number(named.has(name)) + Number(spared.has(name)) + random.float();
  return (atMs) => {
    const ranked = running.at(atMs).map((name) => ({ name, rank: rankOf(name) }));
    const order = ranked.toSorted((a, b) => a.rank - b.rank).map(({ name }) => name);
    const pick = sharePicker(order);
    const selected = selectedNodes(entry, names, path, (share, at) => {
      const picked = pick(share, at);
      onDraw?.({ share, count: picked.length, running: order.length });
      return picked;
    });
    return Object.values(selected).every((field) => field.flat().length > 0) ? selected : undefined;
  };
}

/** Fields that name nodes, with each name. */
function selectedNodes(
  { node, groups, from, to, pairs }: TimelineEntry,
  names: NodeNames,
  path: FieldPath,
  pick: PickShare,
): object {
  const select = (given: unknown, ...field: (string | number)[]): readonly string[] =>
    names.select(given, [...path, ...field], pick);
  return {
    ...(node !== undefined && { node: select(node, 'node') }),
    ...(Array.isArray(groups) && { groups: groups.map((group, i) => select(group, 'groups', i)) }),
    ...(from !== undefined && { from: select(from, 'from') }),
    ...(to !== undefined && { to: select(to, 'to') }),
    ...(Array.isArray(pairs) && {
      pairs: (pairs as [string, string][]).flatMap(([one, other], i) =>
        allPairs(select(one, 'pairs', i, 0), select(other, 'pairs', i, 1), [...path, 'pairs', i]),
      ),
    }),
  };
}

/** Returns each name of one list with each of the other. */
export function allPairs(
  names: readonly string[],
  others: readonly string[],
  path: FieldPath,
): (readonly [string, string])[] {
  if (names.length * others.length > PAIRS_MAX) {
    throw new FieldError(path, `list at most ${PAIRS_MAX} pairs, or use a partition`);
  }
  return names.flatMap((name) => others.map((other) => [name, other] as const));
}
