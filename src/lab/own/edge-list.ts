/** Reads a topology from a file of edges. Node ids are text, so only equal ids are one node. */
import { NODES_MAX } from '../../sim/scenario/scenario-format.ts';
import type { Edge } from '../../sim/scenario/topology.ts';
import { NUMBERED, type EdgeTable } from './edge-columns.ts';
import { jsonTable } from './edge-json.ts';
import { MATRIX_BANNER, matrixTable } from './edge-matrix.ts';
import type { EdgeRow } from './edge-rows.ts';
import { PAIR_ADVICE, quoted, textTable } from './edge-text.ts';
import { FileError } from './own-file.ts';
import { componentsOf, neighboursOf } from './topology.ts';

export interface EdgeOptions {
  /** Drops the nodes outside the largest connected component, instead of refusing the file. */
  readonly largestComponent?: boolean;
  /** Reads only the two nodes of each edge, without an error or a warning about the rest. */
  readonly ignoreWeights?: boolean;
  readonly warn?: (message: string) => void;
}

/** An edge list can also start with a bracket, in an IPv6 address or a GUID. */
const JSON_START = /^\s*(\[(?![\da-f]*:)|\{\s*["}])/i;

/**
 * Numbered nodes keep their order, and named ones are numbered as they appear.
 *
 * @throws FileError if the file is malformed or the graph is disconnected
 */
export function parseEdges(text: string, path: string, options: EdgeOptions = {}): Edge[] {
  const { warn = () => {} } = options;
  const table = tableOf(text, path, warn);
  const pairs = pairsOf(table, options);
  if (pairs.length === 0) throw new FileError(path, `the file has no edges: ${PAIR_ADVICE}`);
  const ids = orderedIds([...(table.nodes ?? []), ...pairs.flatMap(({ cells }) => cells)]);
  if (ids.length > NODES_MAX)
    throw new FileError(path, `too many nodes: the limit is ${NODES_MAX}`);
  const twin = ids.findIndex((id, i) => i > 0 && isSameNumber(ids[i - 1]!, id));
  if (twin > 0)
    warn(`${path}: ${ids[twin - 1]} and ${ids[twin]} are read as two nodes, because ids are text`);
  const kept = connectedIds(ids, pairs, path, options);
  if (table.unused.length > 0 && !options.ignoreWeights)
    warn(
      `${path}: unused columns: ${table.unused.join(', ')}. All links have the same latency and ` +
        'loss, which --latency and --loss set. To hide this warning, pass --ignore-weights',
    );
  return edgesAmong(kept, pairs);
}

function tableOf(text: string, path: string, warn: (message: string) => void): EdgeTable {
  if (MATRIX_BANNER.test(text)) return matrixTable(text, path);
  return JSON_START.test(text) ? jsonTable(text, path) : textTable(text, path, warn);
}

/** Without a header, a third column could be a weight or another neighbour. */
function pairsOf({ hasHeader, rows }: EdgeTable, options: EdgeOptions): EdgeRow[] {
  return rows.flatMap(({ cells: all, place }, i) => {
    const cells = options.ignoreWeights ? all.slice(0, 2) : all;
    if (cells.length === 2) return { cells, place };
    if (cells.length === 1 && !hasHeader && options.largestComponent) return [];
    const hasWeight = /^-?\.?\d/.test(cells[2] ?? '');
    const heading = i === 0 && !hasHeader ? ', or start a heading with #' : '';
    throw new FileError(
      place,
      `expected 2 nodes, but ${quoted(cells)} has ${cells.length}: ` +
        PAIR_ADVICE +
        (hasWeight ? ', or pass --ignore-weights' : heading),
    );
  });
}

function orderedIds(all: readonly string[]): string[] {
  const ids = [...new Set(all)];
  if (!ids.every((id) => NUMBERED.test(id))) return ids;
  return ids
    .map((id) => ({ id, number: numberOf(id) }))
    .sort((a, b) => Number(a.number - b.number))
    .map(({ id }) => id);
}

/** Such as 7, 07 and n7. */
function isSameNumber(a: string, b: string): boolean {
  return NUMBERED.test(a) && NUMBERED.test(b) && numberOf(a) === numberOf(b);
}

function numberOf(id: string): bigint {
  return BigInt(id.replace(/^n/i, ''));
}

function connectedIds(
  ids: readonly string[],
  pairs: readonly EdgeRow[],
  path: string,
  { largestComponent }: EdgeOptions,
): string[] {
  // The loop gives the topology its size, even if the last node has no edge.
  const edges: Edge[] = [...edgesAmong(ids, pairs), [ids.length - 1, ids.length - 1]];
  const components = componentsOf(neighboursOf(edges, ids.length), ids.length);
  const largest = components.reduce((a, b) => (b.length > a.length ? b : a));
  if (components.length === 1 || largestComponent) return largest.map((node) => ids[node]!);
  const [a, b] = components.map(([node]) => ids[node!]!);
  throw new FileError(
    pairs.find(({ cells }) => cells.includes(b!))?.place ?? path,
    `the topology is disconnected: no path from ${a} to ${b}. The largest of its ` +
      `${components.length} components has ${largest.length} of ${ids.length} nodes; ` +
      'pass --largest-component to use only those',
  );
}

/** Numbers the nodes in the order of `ids`, and drops the pairs of other components. */
function edgesAmong(ids: readonly string[], pairs: readonly EdgeRow[]): Edge[] {
  const indexes = new Map(ids.map((id, index) => [id, index]));
  return pairs
    .filter(({ cells: [a] }) => indexes.has(a!))
    .map(({ cells: [a, b] }): Edge => [indexes.get(a!)!, indexes.get(b!)!]);
}
