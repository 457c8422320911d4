/** Which look each node of a frame has, and how the legend counts them. */
import { NodeState } from './node-history.ts';
import { ListedAs } from './opinions.ts';
import type { Question } from './settings.ts';

export interface NodeValues {
  /** Says what the values mean. */
  readonly question: Question;
  /** What `PlaygroundRun.frameAt` returns. */
  readonly values: Uint16Array<ArrayBuffer>;
}

/**
 * The looks in `members`. `Running` and `Paused` are followed by one for each `ListedAs`. In
 * `news`, a node's look is its `NodeState`.
 */
export const Look = { Down: 0, Suspects: 1, Knows: 2, Running: 3, Paused: 6 } as const;

/** Returns the index of each node's look. `isPlain` hides all suspicions. */
export function statesOf({ question, values }: NodeValues, isPlain = false): Uint8Array {
  if (question === 'news') return new Uint8Array(values);
  return Uint8Array.from({ length: values.length / 4 }, (_, node) => {
    const [state, suspects, dead, ofCrashed] = valuesOf(values, node);
    const listedAs = dead > 0 ? ListedAs.Dead : suspects > 0 ? ListedAs.Suspect : ListedAs.Alive;
    if (state === NodeState.Down) return Look.Down;
    if (isPlain) return Look.Running;
    if (state === NodeState.Paused) return Look.Paused + listedAs;
    if (listedAs !== ListedAs.Alive || ofCrashed === ListedAs.Alive) return Look.Running + listedAs;
    return ofCrashed === ListedAs.Dead ? Look.Knows : Look.Suspects;
  });
}

/** Counts each node once, under the look that it is drawn with. Paused nodes share one entry. */
export function legendCounts(frame: NodeValues): readonly number[] {
  const counts = Array.from({ length: Look.Paused + 1 }, () => 0);
  for (const look of statesOf(frame)) counts[Math.min(look, Look.Paused)]!++;
  return counts;
}

/** State, how many suspect it and list it as dead, and how it lists the crashed node. */
export function valuesOf(
  values: Uint16Array,
  node: number,
): readonly [number, number, number, number] {
  const nodes = values.length / 4;
  return [
    values[node]!,
    values[nodes + node]!,
    values[2 * nodes + node]!,
    values[3 * nodes + node]!,
  ];
}
