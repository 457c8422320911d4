/** Half-broken members, alone or in groups: they run, but others reach them only at times. */
import type { Fault } from '../../../sim/faults/fault.ts';

type TimedFault = Fault & { readonly atMs: number };

/** `deaf`: receives nothing. `mute`: sends nothing. `cut-off`: both. */
export const DEFECTS = ['deaf', 'mute', 'cut-off', 'starved', 'paused', 'lossy', 'slow'] as const;
export type Defect = (typeof DEFECTS)[number];

export interface HalfBrokenGroup {
  readonly defect: Defect;
  readonly nodes: readonly string[];
  /** Nodes that a cut separates from the group. If they include it, its members are cut apart. */
  readonly others: readonly string[];
  readonly fromMs: number;
  readonly untilMs: number;
  /** Duration of each outage, and the time between two. Default: one outage until the end. */
  readonly rhythm?: { readonly brokenMs: number; readonly workingMs: number } | undefined;
  /** Share of the packets that a lossy node loses. Default: 0.8. */
  readonly loss?: number;
  /** Delay of a slow node. Default: 1,000. */
  readonly slowByMs?: number;
}

/** Returns the faults of a group, each with its end. */
export function halfBrokenFaults(group: HalfBrokenGroup): TimedFault[] {
  const { fromMs, untilMs } = group;
  const { brokenMs, workingMs } = group.rhythm ?? { brokenMs: untilMs - fromMs, workingMs: 0 };
  const outage = outageOf(group);
  const faults: TimedFault[] = [];
  for (let atMs = fromMs; atMs < untilMs; atMs += brokenMs + workingMs) {
    const endMs = Math.min(untilMs, atMs + brokenMs);
    for (const [begin, end] of outage) faults.push({ atMs, ...begin }, { atMs: endMs, ...end });
  }
  return faults.sort((a, b) => a.atMs - b.atMs);
}

function outageOf(group: HalfBrokenGroup): (readonly [begin: Fault, end: Fault])[] {
  const { defect, loss = 0.8, nodes, others, slowByMs = 1_000 } = group;
  const cut = (way: string, from: readonly string[], to: readonly string[]) => {
    const name = `${way} ${nodes[0]}`;
    return [
      { type: 'one-way-cut', from, to, name },
      { type: 'heal', name },
    ] as const;
  };
  switch (defect) {
    case 'deaf':
      return [cut('to', others, nodes)];
    case 'mute':
      return [cut('from', nodes, others)];
    case 'cut-off':
      return [cut('to', others, nodes), cut('from', nodes, others)];
    case 'starved':
      return nodes.map((node) => [
        { type: 'starve', node },
        { type: 'feed', node },
      ]);
    case 'paused':
      return nodes.map((node) => [
        { type: 'pause', node },
        { type: 'resume', node },
      ]);
    case 'lossy':
      return nodes.map((node) => [
        { type: 'loss', node, loss },
        { type: 'loss', node, loss: 0 },
      ]);
    case 'slow':
      return nodes.map((node) => [
        { type: 'slow', node, byMs: slowByMs },
        { type: 'slow', node, byMs: 0 },
      ]);
  }
}
