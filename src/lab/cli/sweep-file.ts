/** Results of a sweep as lines of JSON: a head, then each run, in the order of the plan. */
import { appendFileSync, renameSync, writeFileSync } from 'node:fs';
import { encodingOf, loadBytes } from '../../live/files/text-file.ts';
import { UsageError } from '../../core/index.ts';
import type { SweepHead, SweepResults, SweepRow } from '../sweep/sweep-results.ts';

export function createSweepFile(path: string, { head, rows }: SweepResults): void {
  writeFileSync(path, [head, ...rows].map(lineOf).join(''));
}

/** Writes a new file first, so that a crash loses no results. */
export function replaceSweepFile(path: string, results: SweepResults): void {
  createSweepFile(`${path}.new`, results);
  renameSync(`${path}.new`, path);
}

export function appendRow(path: string, row: SweepRow): void {
  appendFileSync(path, lineOf(row));
}

/**
 * Joins the results of files, which may repeat each other. Ignores a last line that was not written
 * completely.
 *
 * @returns undefined if not even the first line is complete
 * @throws UsageError that names the wrong file and line
 */
export async function readSweepFiles(paths: readonly string[]): Promise<SweepResults | undefined> {
  let head: SweepHead | undefined;
  const rows = new Map<number, SweepRow>();
  for (const path of paths) {
    for (const [i, line] of completeLines(await loadBytes(path, FILE_BYTES_MAX)).entries()) {
      if (line === '') continue;
      const value = parsed(line);
      const fail = (what: string): never => {
        throw new UsageError('BAD_OPTION', `${path}:${i + 1}: ${what}`);
      };
      if (isHead(value)) {
        head ??= value;
        if (value.plan !== head.plan) fail('belongs to another sweep');
      } else if (head === undefined || !isRow(value, head)) {
        fail('is not a result of hearsay sim sweep --out');
      } else {
        const { traceHash = value.traceHash } = rows.get(value.run) ?? {};
        if (traceHash !== value.traceHash) {
          fail(`run ${value.run} is there with another result: use one version of hearsay`);
        }
        rows.set(value.run, value);
      }
    }
  }
  return head && { head, rows: [...rows.values()].toSorted((a, b) => a.run - b.run) };
}

function completeLines(bytes: Uint8Array): string[] {
  const lines = linesOf(bytes);
  const last = lines.at(-1) ?? '';
  const isSweep = lines.length > 1 || HEAD_START.startsWith(last.slice(0, HEAD_START.length));
  if (isSweep && parsed(last) === undefined) lines.pop();
  return lines;
}

/** Lines without the spaces and byte-order marks that editors add. */
function linesOf(bytes: Uint8Array): string[] {
  const encoding = encodingOf(bytes);
  const text = encoding === 'utf-8' ? bytes : encoded(new TextDecoder(encoding).decode(bytes));
  const decoder = new TextDecoder();
  const lines: string[] = [];
  // All lines together can be longer than the longest string.
  for (let start = 0; start < text.length;) {
    const end = text.indexOf(NEWLINE, start);
    const next = end < 0 ? text.length : end + 1;
    lines.push(decoder.decode(text.subarray(start, next)).trim());
    start = next;
  }
  while (lines.at(-1) === '') lines.pop();
  return lines;
}

function encoded(text: string): Uint8Array {
  return new TextEncoder().encode(text);
}

function parsed(line: string): unknown {
  try {
    return JSON.parse(line);
  } catch {
    return undefined;
  }
}

function isHead(value: unknown): value is SweepHead {
  return (value as SweepHead | null | undefined)?.type === 'hearsay-sweep';
}

function isRow(value: unknown, { runs }: SweepHead): value is SweepRow {
  const { measures, run = -1, settings } = (value ?? {}) as Partial<SweepRow>;
  return Number.isInteger(run) && run >= 0 && run < runs && !!measures && !!settings;
}

function lineOf(value: object): string {
  return `${JSON.stringify(value)}\n`;
}

const HEAD_START = '{"type":"hearsay-sweep"';
const NEWLINE = 0x0a;
/** More than a sweep can have. */
const FILE_BYTES_MAX = 2 ** 32;
