/** Reads a graph from JSON: a list of edges, or the node-link format of D3 and NetworkX. */
import { isObject } from '../../core/arguments.ts';
import { edgeTable, namedColumns, titledTable, type EdgeTable } from './edge-columns.ts';
import { FileError } from './own-file.ts';

type Fields = Readonly<Record<string, unknown>>;

const EDGE_ADVICE = 'write each edge as [0, 1] or {"source": 0, "target": 1}';

/** @throws FileError */
export function jsonTable(text: string, path: string): EdgeTable {
  const json = parsed(text, path);
  if (Array.isArray(json)) return tableOf(json, path, '');
  const graph = json as Fields;
  const key = ['links', 'edges'].find((one) => Array.isArray(graph[one]));
  if (key === undefined)
    throw new FileError(path, 'expected a list of edges, or an object with `links` or `edges`');
  const table = tableOf(graph[key] as unknown[], path, key);
  const { nodes } = graph;
  return Array.isArray(nodes) && nodes.length > 0
    ? { ...table, nodes: idsOf(nodes, table) }
    : table;
}

/** Keeps the digits of numbers that a double would round. */
function parsed(text: string, path: string): unknown {
  try {
    return JSON.parse(text, (_, value: unknown, context?: { readonly source?: string }) =>
      typeof value === 'number' && !Number.isSafeInteger(value) ? context!.source : value,
    );
  } catch (error) {
    throw new FileError(path, `invalid JSON: ${(error as Error).message}`);
  }
}

function tableOf(edges: readonly unknown[], path: string, key: string): EdgeTable {
  const placeOf = (i: number): string => `${path}: ${key}[${i}]`;
  const hasLists = edges.every(Array.isArray);
  const titles = hasLists ? [] : [...new Set(edges.filter(isFields).flatMap(Object.keys))];
  const rows = edges.map((edge, i) => {
    if (!hasLists && !(isFields(edge) && (titles.length === 2 || namedColumns(titles))))
      throw new FileError(
        placeOf(i),
        `${textOf(edge).slice(0, 30)} is not an edge: ${EDGE_ADVICE}`,
      );
    const values = hasLists ? (edge as unknown[]) : titles.map((title) => (edge as Fields)[title]);
    return { place: placeOf(i), cells: values.map(textOf) };
  });
  const table = hasLists ? edgeTable(rows, path) : titledTable(titles, rows, path);
  for (const { cells, place } of table.rows) {
    const nested = cells.slice(0, 2).find((cell) => /^(\{".*\}|\[.*\])$/.test(cell));
    if (nested !== undefined)
      throw new FileError(place, `${nested.slice(0, 30)} is not a node id: ${EDGE_ADVICE}`);
  }
  return table;
}

/** Edges refer to the listed nodes by one of their fields, or else by their position. */
function idsOf(nodes: readonly unknown[], { rows }: EdgeTable): string[] {
  const choices = [
    ...['id', 'key', 'name'].map((key) =>
      nodes.map((node) => textOf(isFields(node) ? node[key] : node)),
    ),
    nodes.map((_, i) => String(i)),
  ].filter((ids) => ids.every(Boolean));
  const strays = choices.map((ids) => {
    const known = new Set(ids);
    return rows.flatMap(({ cells, place }) =>
      cells.slice(0, 2).flatMap((id) => (known.has(id) ? [] : { id, place })),
    );
  });
  const fewest = strays.reduce((a, b) => (b.length < a.length ? b : a));
  if (fewest[0] === undefined) return choices[strays.indexOf(fewest)]!;
  throw new FileError(fewest[0].place, `"${fewest[0].id}" is not in \`nodes\`: add it there`);
}

function isFields(value: unknown): value is Fields {
  return isObject(value) && !Array.isArray(value);
}

function textOf(value: unknown): string {
  if (value === undefined || value === null) return '';
  return typeof value === 'string' ? value : JSON.stringify(value);
}
