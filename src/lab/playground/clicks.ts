/** Actions of people on a running cluster. */
import { episodesOf, inForce } from '../../sim/scenario/episodes.ts';
import type { ScenarioFault } from '../../sim/scenario/scenario.ts';

/** An action on nodes, which are given by their index. */
export type Action =
  | {
      readonly type: 'publish' | 'crash' | 'power-off' | 'pause' | 'resume' | 'restart';
      readonly nodes: readonly number[];
    }
  /** Separates these nodes from all others, instead of an earlier partition. */
  | { readonly type: 'partition'; readonly nodes: readonly number[] }
  | { readonly type: 'heal' };

/** An action with its time after the start, in whole milliseconds. */
export type Click = Action & { readonly atMs: number };

/** True if nodes end without notice. */
export function isCrash({ type }: Action): boolean {
  return type === 'crash' || type === 'power-off';
}

/** The first half of the nodes, for a partition. */
export function firstHalf(nodes: number): readonly number[] {
  return Array.from({ length: Math.floor(nodes / 2) }, (_, node) => node);
}

export function faultsOf(click: Click): readonly ScenarioFault[] {
  const { atMs } = click;
  if (click.type === 'heal') return [{ atMs, type: 'heal' }];
  const names = click.nodes.map((node) => `n${node}`);
  const { type } = click;
  if (type === 'partition') return [{ atMs, type, groups: [names] }];
  if (type === 'publish') {
    return names.map((node) => ({ atMs, type: 'command', node, command: type }));
  }
  return names.map((node) => ({ atMs, type, node }));
}

/** The same as an entry of a scenario file, which is short even for many nodes. */
export function timelineEntryOf(click: Click): object {
  const { atMs } = click;
  if (click.type === 'heal') return { atMs, type: 'heal' };
  const names = nodeRanges(click.nodes).map(([first, last]) =>
    first === last ? `n${first}` : `n${first}..n${last}`,
  );
  const { type } = click;
  if (type === 'partition') return { atMs, type, groups: [names] };
  if (type === 'publish') return { atMs, node: names, command: type };
  return { atMs, type, node: names };
}

/** Groups numbers that follow each other: 1, 2, 3, 7 become 1 to 3 and 7 to 7. */
export function nodeRanges(nodes: readonly number[]): readonly (readonly [number, number])[] {
  const ranges: [number, number][] = [];
  for (const node of nodes) {
    const last = ranges.at(-1);
    if (last !== undefined && node === last[1] + 1) last[1] = node;
    else ranges.push([node, node]);
  }
  return ranges;
}

/** Says why a node does not run at a time; undefined if it runs. */
export function outageAt(
  clicks: readonly Click[],
  node: number,
  atMs: number,
): 'down' | 'paused' | undefined {
  const episodes = inForce(episodesOf(clicks.flatMap(faultsOf), 'outage', 'pause'), atMs);
  const fault = episodes.find(({ start }) => start.node === `n${node}`)?.start;
  return fault && (fault.type === 'pause' ? 'paused' : 'down');
}
