/** The `topology` field of a scenario. */
import { oneOf, list, shape, type Shape } from './json-shape.ts';

export const TOPOLOGIES = ['full', 'line', 'ring', 'grid', 'tree'] as const;

/** A link between two nodes, by their numbers from 0. */
export type Edge = readonly [number, number];
/** Which nodes are neighbors: a named shape, or a list of edges. */
export type Topology = (typeof TOPOLOGIES)[number] | readonly (readonly [number, number])[];

const name = shape(
  `${TOPOLOGIES.join(', ')}, or edges such as [[0, 1], [1, 2]]`,
  oneOf(...TOPOLOGIES).schema,
  (value) => TOPOLOGIES.some((one) => one === value),
);
const edges = list(
  shape(
    'two node numbers, such as [0, 1]',
    { type: 'array', items: { type: 'integer', minimum: 0 }, minItems: 2, maxItems: 2 },
    (value) =>
      Array.isArray(value) &&
      value.length === 2 &&
      value.every((node) => Number.isInteger(node) && node >= 0),
  ),
);

export const topologyFormat: Shape = {
  read: (value, path) => (Array.isArray(value) ? edges : name).read(value, path),
  schema: { anyOf: [name.schema, edges.schema] },
};
