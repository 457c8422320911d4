/** Reads a topology from text: a plain edge list, CSV, or a JSON array of pairs. */
import { NODES_MAX } from '../../sim/scenario/scenario-format.ts';
import type { Edge } from '../../sim/scenario/topology.ts';
import { namedColumns, nodeColumns } from './edge-columns.ts';
import { FileError } from './own-file.ts';
import { componentsOf, neighboursOf } from './topology.ts';

interface Line {
  readonly number: number;
  readonly fields: readonly string[];
  /** The fields of a CSV line, including the empty ones. */
  readonly cells?: readonly string[];
}

export interface EdgeOptions {
  /** Drops the nodes outside the largest connected component, instead of refusing the file. */
  readonly largestComponent?: boolean;
  /** Reads only the first two columns of a file without a header. */
  readonly ignoreWeights?: boolean;
  readonly warn?: (message: string) => void;
}

const NUMBERED = /^n?\d+$/i;
const HEADER = /^(source|src|from)\w* (target|dst|dest|to)\w* /i;
/** Such as `city1,city2`. They are titles only if no other line has them. */
const NUMBERED_TITLES = /^(.+)[1a] \1[2b] /i;
/** Comments but not errors such as #REF!, NetworkX's edge attributes, and Excel's `sep=;`. */
const IGNORED = /(#(?!N\/A|[A-Z/0]+[!?])|%|\/\/).*|(?<=\s)\{.*\}\s*$|^sep=.$/;
const DELIMITER = /[\t,;、|]/;
const QUOTES = /["'“”‘’]/g;
/** The first one that a line contains splits it, so names may have spaces and hyphens. */
const SEPARATORS = [/<?-+>|--|\s[-–—]\s/, DELIMITER, /\s/, /(?<=\d)[-–—]/];

/**
 * Numbered nodes keep their order, and named ones are numbered as they appear.
 *
 * @throws FileError if a line is malformed or the graph is disconnected
 */
export function parseEdges(text: string, path: string, options: EdgeOptions = {}): Edge[] {
  const all = linesOf(text.normalize('NFKC'), path);
  const columns = options.ignoreWeights ? 2 : undefined;
  const isTable = hasHeader(all);
  const lines = isTable
    ? nodeFields(all[0]!, all.slice(1), path)
    : all
        .filter(({ fields }) => fields.length > 1 || !options.largestComponent)
        .map((line) => ({ ...line, fields: line.fields.slice(0, columns) }));
  if (lines.length === 0) throw new FileError(path, `the file has no edges: ${ADVICE}`);
  const hasNumbers = 2 * lines.filter(isNumbered).length > lines.length;
  const labelOf = (field: string): string =>
    hasNumbers ? String(Number(field.replace(/^n/i, ''))) : field;
  const places = new Map<string, string>();
  const pairs = lines.map((line) => {
    const place = line.number > 0 ? `${path}:${line.number}` : path;
    const problem = problemIn(line, hasNumbers);
    if (problem !== undefined) throw new FileError(place, `${problem}: ${adviceFor(line)}`);
    const pair = line.fields.map(labelOf);
    for (const label of pair) if (!places.has(label)) places.set(label, place);
    if (places.size > NODES_MAX)
      throw new FileError(place, `too many nodes: the limit is ${NODES_MAX}`);
    return pair;
  });
  const labels = [...places.keys()];
  if (hasNumbers) labels.sort((a, b) => Number(a) - Number(b));
  const [first = []] = pairs;
  const heading = isTable ? undefined : headingKind(pairs);
  if (heading !== undefined) {
    const doubt = `"${first.join(' ').slice(0, 30)}" is read as an edge, but looks like ${heading}`;
    options.warn?.(`${places.get(first[0]!)}: ${doubt}. To skip the line, start it with #`);
  }
  const edges = edgesAmong(labels, pairs);
  const components = componentsOf(neighboursOf(edges, labels.length), labels.length);
  if (components.length === 1) return edges;
  const largest = components.reduce((a, b) => (b.length > a.length ? b : a));
  if (options.largestComponent)
    return edgesAmong(
      largest.map((node) => labels[node]!),
      pairs,
    );
  const [a, b] = components.map(([node]) => labels[node!]!);
  throw new FileError(
    places.get(b!)!,
    `the topology is disconnected: no path from ${a} to ${b}. The largest of its ` +
      `${components.length} components has ${largest.length} of ${labels.length} nodes; ` +
      'pass --largest-component to use only those',
  );
}

function adviceFor({ fields, number }: Line): string {
  if (Number.isFinite(Number(fields[2]))) return `${ADVICE}, or pass --ignore-weights`;
  return number === 1 ? `${ADVICE}, or start a heading with #` : ADVICE;
}

/** Numbers the nodes in the order of `labels`, and drops the pairs of other components. */
function edgesAmong(labels: readonly string[], pairs: readonly (readonly string[])[]): Edge[] {
  const indexes = new Map(labels.map((label, index) => [label, index]));
  return pairs
    .filter(([a]) => indexes.has(a!))
    .map(([a, b]): Edge => [indexes.get(a!)!, indexes.get(b!)!]);
}

/** What the first pair seems to be, if it adds nodes that no other pair has. */
function headingKind([first = [], ...rest]: readonly (readonly string[])[]): string | undefined {
  const nodes = new Set(rest.flat());
  const added = first.filter((label) => !nodes.has(label)).length;
  if (added === 0 || rest.length < 2) return undefined;
  if (Number(first[0]) >= nodes.size && Number(first[1]) === rest.length)
    return 'the numbers of nodes and edges';
  return added === 2 && !NUMBERED.test(first[0]!) ? 'a title' : undefined;
}

const ADVICE = 'write one pair of nodes per line, such as "0 1"';
const AMBIGUOUS = 'ambiguous columns: name them all, and call the node columns source and target';

function linesOf(text: string, path: string): Line[] {
  if (/^\s*\[/.test(text)) return jsonLines(text, path);
  return text
    .split(/\r\n?|\n/)
    .map((line) => line.replace(IGNORED, ''))
    .map((line, i) => ({ number: i + 1, fields: fieldsOf(line), cells: cellsOf(line) }))
    .filter(({ fields }) => fields.length > 0);
}

function fieldsOf(line: string): string[] {
  const text = line.replaceAll(QUOTES, '').trim().replace(/[,;]$/, '');
  const separator = SEPARATORS.find((one) => one.test(text));
  return (separator ? text.split(separator) : [text]).map((field) => field.trim()).filter(Boolean);
}

function cellsOf(line: string): string[] {
  return line
    .replaceAll(/"[^"]*"/g, (quoted) => quoted.split(DELIMITER).join(' '))
    .split(DELIMITER)
    .map((cell) => cell.replaceAll(QUOTES, '').trim());
}

/** Reduces each line of a table to its two nodes. */
function nodeFields(header: Line, lines: readonly Line[], path: string): Line[] {
  const { cells = [], fields } = header;
  // Tabs that only align the columns give lines different numbers of cells.
  const isCsv =
    cells.filter(Boolean).length === fields.length &&
    cells.length > 1 &&
    (cells[0] === '' || lines.every((line) => line.cells!.length === cells.length));
  const rows = lines.map((line) => (isCsv ? line.cells! : line.fields));
  const columns = nodeColumns(isCsv ? cells : fields, rows);
  if (columns === undefined) throw new FileError(path, AMBIGUOUS);
  return lines.map(({ number }, i) => ({
    number,
    fields: columns.flatMap((column) => rows[i]![column] || []),
  }));
}

function jsonLines(text: string, path: string): Line[] {
  try {
    const items = JSON.parse(text) as unknown[];
    return items.map((item) => ({ number: 0, fields: [item].flat().map(String) }));
  } catch (error) {
    throw new FileError(path, `invalid JSON: ${(error as Error).message}`);
  }
}

function hasHeader([first, ...rest]: readonly Line[]): boolean {
  if (first === undefined || first.fields.some((field) => NUMBERED.test(field))) return false;
  const text = `${first.fields.join(' ')} `;
  const isUnique =
    rest.length > 0 && !rest.some(({ fields }) => fields.some((one) => first.fields.includes(one)));
  const hasTitles = NUMBERED_TITLES.test(text) || namedColumns(first.fields) !== undefined;
  return isNumbered(rest[0]) || HEADER.test(text) || (hasTitles && isUnique);
}

function isNumbered(line: Line | undefined): boolean {
  return line?.fields.slice(0, 2).some((field) => NUMBERED.test(field)) ?? false;
}

/** Without a header, a third column could be a weight or another neighbour. */
function problemIn({ fields }: Line, hasNumbers: boolean): string | undefined {
  const quoted = `"${fields.join(' ').slice(0, 30)}"`;
  if (fields.length !== 2) return `expected 2 nodes, but ${quoted} has ${fields.length}`;
  const isMixed = hasNumbers && !fields.every((field) => NUMBERED.test(field));
  return isMixed ? `${quoted} is not a pair of node numbers` : undefined;
}
