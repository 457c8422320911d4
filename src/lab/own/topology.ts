/** Which nodes are each other's peers. Nodes are numbered from 0, and links work both ways. */
import type { Edge, Topology } from '../../sim/scenario/topology.ts';
import { refuse } from '../basics/parameter.ts';

/** The neighbours of each node. Undefined if every node is linked to every other. */
export type Neighbours = readonly (readonly number[])[] | undefined;

/** As in Maelstrom's `tree4`, so that published results are comparable. */
const TREE_CHILDREN = 4;

/** A grid is as square as possible. Its last row may be shorter. */
export function gridColumns(count: number): number {
  return Math.ceil(Math.sqrt(count));
}

/** @throws UsageError if a list of edges does not connect exactly `count` nodes */
export function neighboursOf(topology: Topology | undefined, count: number): Neighbours {
  if (topology === undefined || topology === 'full') return undefined;
  const size = sizeOf(topology) ?? count;
  if (size !== count) refuse(`topology: the edges connect ${size} nodes, but the run has ${count}`);
  const lists = Array.from({ length: count }, (): number[] => []);
  for (const [a, b] of typeof topology === 'string' ? edgesOf(topology, count) : topology) {
    lists[a]!.push(b);
    lists[b]!.push(a);
  }
  return lists.map((list, node) =>
    [...new Set(list)].filter((other) => other !== node).sort((a, b) => a - b),
  );
}

/** The number of nodes in a list of edges. A named topology fits any number. */
export function sizeOf(topology: Topology | undefined): number | undefined {
  if (typeof topology !== 'object') return undefined;
  return topology.reduce((size, [a, b]) => Math.max(size, a + 1, b + 1), 0);
}

/** Nodes and one link to remove from a topology. */
interface Damage {
  readonly down?: readonly number[];
  readonly cut?: Edge;
}

/** Returns two nodes with no path between them. */
export function separatedPair(
  neighbours: Neighbours,
  count: number,
  damage?: Damage,
): Edge | undefined {
  const [first, second] = componentsOf(neighbours, count, damage);
  return second && [first![0]!, second[0]!];
}

/** The connected components, ordered by their lowest node. Each is in ascending order. */
export function componentsOf(
  neighbours: Neighbours,
  count: number,
  { down = [], cut }: Damage = {},
): number[][] {
  const unvisited = new Set(Array.from({ length: count }, (_, node) => node));
  for (const node of down) unvisited.delete(node);
  return Array.from(unvisited, (first) => {
    const component = [first];
    unvisited.delete(first);
    for (const node of component)
      for (const other of neighbours?.[node] ?? unvisited) {
        const isCut = cut?.includes(node) && cut.includes(other);
        if (!isCut && unvisited.delete(other)) component.push(other);
      }
    return component.sort((a, b) => a - b);
  });
}

function* edgesOf(name: Exclude<Topology, object | 'full'>, count: number): Iterable<Edge> {
  const columns = name === 'grid' ? gridColumns(count) : count;
  if (name === 'ring') yield [0, count - 1];
  for (let node = 1; node < count; node++) {
    if (name === 'tree') yield [Math.floor((node - 1) / TREE_CHILDREN), node];
    else if (node % columns > 0) yield [node - 1, node];
    if (node >= columns) yield [node - columns, node];
  }
}
