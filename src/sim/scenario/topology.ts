/** The `topology` field of a scenario. */

export const TOPOLOGIES = ['full', 'line', 'ring', 'grid', 'tree'] as const;

/** A link between two nodes, by their numbers from 0. */
export type Edge = readonly [number, number];
/** Which nodes are neighbors: a named shape, or a list of edges. */
export type Topology = (typeof TOPOLOGIES)[number] | readonly (readonly [number, number])[];
