/** Expands the timeline of a scenario file: one fault for each node and each repetition. */
import { FieldError, type FieldPath } from './field-error.ts';
import type { NodeNames } from './node-names.ts';
import type { ScenarioFault } from './scenario.ts';

/** An entry as written. Its other fields are those of the fault. */
export type TimelineEntry = Readonly<Record<string, unknown>> & {
  readonly atMs: number;
  /** Time from one node to the next. */
  readonly stepMs?: number;
  /** Time between two repetitions. */
  readonly everyMs?: number;
  readonly times?: number;
};

/** More would take minutes and gigabytes. */
const FAULTS_MAX = 1_000_000;
const PAIRS_MAX = 1_000_000;

/** @throws FieldError if a node is unknown, or the repetitions are too many */
export function expandTimeline(
  entries: readonly TimelineEntry[],
  names: NodeNames,
  path: FieldPath,
): ScenarioFault[] {
  const faults: ScenarioFault[] = [];
  for (const [i, entry] of entries.entries()) {
    for (const fault of expandEntry(entry, names, [...path, i], FAULTS_MAX - faults.length)) {
      faults.push(fault);
    }
  }
  return faults;
}

function expandEntry(
  { atMs, stepMs = 0, everyMs, times, node, ...rest }: TimelineEntry,
  names: NodeNames,
  path: FieldPath,
  countMax: number,
): ScenarioFault[] {
  if ((everyMs === undefined) !== (times === undefined)) {
    throw new FieldError(path, 'set both `everyMs` and `times`, or neither of them');
  }
  const fault = { ...rest, ...selectedNodes(rest, names, path) };
  const targets =
    node === undefined
      ? [{}]
      : names.select(node, [...path, 'node']).map((name) => ({ node: name }));
  if (targets.length * (times ?? 1) > countMax) {
    throw new FieldError([...path, 'times'], `use at most ${FAULTS_MAX} faults in total`);
  }
  return Array.from({ length: times ?? 1 }, (_, repetition) =>
    targets.map((target, step) => ({
      atMs: atMs + repetition * (everyMs ?? 0) + step * stepMs,
      ...fault,
      ...target,
    })),
  ).flat() as object[] as ScenarioFault[];
}

/** Fields that name several nodes, with each name. */
function selectedNodes(
  { groups, from, to, pairs }: Readonly<Record<string, unknown>>,
  names: NodeNames,
  path: FieldPath,
): object {
  const select = (given: unknown, ...field: (string | number)[]): readonly string[] =>
    names.select(given, [...path, ...field]);
  return {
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
function allPairs(
  names: readonly string[],
  others: readonly string[],
  path: FieldPath,
): (readonly [string, string])[] {
  if (names.length * others.length > PAIRS_MAX) {
    throw new FieldError(path, `list at most ${PAIRS_MAX} pairs, or use a partition`);
  }
  return names.flatMap((name) => others.map((other) => [name, other] as const));
}
