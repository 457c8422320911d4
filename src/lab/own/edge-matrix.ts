/** Reads a graph from its adjacency matrix in the Matrix Market coordinate format of NIST. */
import { NODES_MAX } from '../../sim/scenario/scenario-format.ts';
import type { EdgeTable } from './edge-columns.ts';
import { edgeRows } from './edge-rows.ts';
import { FileError } from './own-file.ts';

/** The files of networkrepository.com have a single percent sign. */
export const MATRIX_BANNER = /^\s*%%?MatrixMarket\s+\w+\s+(\w+)/i;

/** @throws FileError */
export function matrixTable(text: string, path: string): EdgeTable {
  if (MATRIX_BANNER.exec(text)![1]!.toLowerCase() !== 'coordinate')
    throw new FileError(`${path}:1`, 'this Matrix Market file is dense: save it as `coordinate`');
  const [sizes, ...entries] = edgeRows(text, path).rows;
  const { cells = [], place = path } = sizes ?? {};
  const [height = 0, width, count] = cells.map(Number);
  if (cells.length !== 3 || !cells.every((cell) => /^\d+$/.test(cell)))
    throw new FileError(place, 'expected the numbers of rows, columns and entries of the matrix');
  if (height !== width)
    throw new FileError(place, `the matrix is ${height} by ${width}: a graph needs a square one`);
  if (height > NODES_MAX) throw new FileError(place, `too many nodes: the limit is ${NODES_MAX}`);
  if (entries.length !== count)
    throw new FileError(
      place,
      `expected ${count} entries, but the file has ${entries.length}: check that it is complete`,
    );
  const idOf = (cell: string, at: string): string => {
    if (/^\d+$/.test(cell) && Number(cell) >= 1 && Number(cell) <= height) return `${Number(cell)}`;
    throw new FileError(at, `expected 1 to ${height}, not ${cell}`);
  };
  return {
    rows: entries.map((entry) => ({
      place: entry.place,
      cells: entry.cells.slice(0, 2).map((cell) => idOf(cell, entry.place)),
    })),
    nodes: Array.from({ length: height }, (_, i) => `${i + 1}`),
    unused: entries.some((entry) => entry.cells.length > 2) ? ['3'] : [],
    hasHeader: true,
  };
}
