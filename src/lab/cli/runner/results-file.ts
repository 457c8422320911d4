/** The file of `--out`: a line of JSON for the plan, then one for each finished run. */
import { appendFileSync, existsSync, lstatSync, renameSync, writeFileSync } from 'node:fs';
import { extname } from 'node:path';
import { writeError } from '../../../cli/output.ts';
import type { Language } from '../../../cli/text/language.ts';
import { UsageError } from '../../../core/index.ts';
import { loadBytes, textDecoder } from '../../../live/files/text-file.ts';
import type { Request, Results, Run } from '../../runner/experiment.ts';
import type { SweepHead, SweepRow } from '../../sweep/sweep-results.ts';
import { PROGRESS_TEXTS } from '../text/progress-texts.ts';

export interface SavedHead extends Omit<SweepHead, 'parameters'> {
  /** A sweep has its parameters instead. */
  readonly experiment?: Request & Pick<Results, 'varied'>;
}

export type SavedRow = SweepRow | Run;

export interface Saved {
  readonly head: SavedHead;
  readonly rows: readonly SavedRow[];
  /** The releases that measured the rows. Saved in the first line. */
  readonly releases: readonly string[];
}

/** Replaces an existing file atomically, so that a crash loses no results. */
export function writeResults(path: string, { head, releases, rows }: Saved): void {
  const target = existsSync(path) && lstatSync(path).isFile() ? `${path}.new` : path;
  writeFileSync(target, lineOf({ ...head, releases }));
  // All lines together can be longer than the longest string.
  for (let i = 0; i < rows.length; i += 1000)
    appendFileSync(
      target,
      rows
        .slice(i, i + 1000)
        .map(lineOf)
        .join(''),
    );
  if (target !== path) renameSync(target, path);
}

export function appendRow(path: string, row: SavedRow): void {
  appendFileSync(path, lineOf(row));
}

/**
 * Joins the results of files, which may repeat each other. Ignores a last line that was not written
 * completely.
 *
 * @returns undefined if not even the first line is complete
 * @throws UsageError that names the wrong file and line
 */
export async function readResults(paths: readonly string[]): Promise<Saved | undefined> {
  let head: SavedHead | undefined;
  const rows = new Map<number, SavedRow>();
  const releases = new Set<string>();
  let measuredBy: readonly string[] = [];
  for (const path of paths) {
    for (const [i, line] of completeLines(await loadLines(path)).entries()) {
      if (line === '') continue;
      const value = parsed(line);
      const fail = (what: string): never => {
        throw new UsageError('BAD_OPTION', `${path}:${i + 1}: ${what}`);
      };
      if (isHead(value)) {
        head ??= value;
        measuredBy = releasesIn(value);
        if (value.plan !== head.plan) fail('this line belongs to another sweep');
      } else if (head === undefined || !isRow(value, head)) {
        fail('this line was not written by --out');
      } else {
        if (traceOf(rows.get(value.run) ?? value) !== traceOf(value)) {
          fail(`run ${value.run} already has a different result: use the same hearsay version`);
        }
        rows.set(value.run, value);
        for (const release of measuredBy) releases.add(release);
      }
    }
  }
  const ordered = [...rows.values()].toSorted((a, b) => a.run - b.run);
  return head && { head, rows: ordered, releases: [...releases] };
}

/** Warns about a name such as `results.csv`, which promises another format. */
export function warnIfMisnamed(path: string, lang: Language): void {
  const flag = FLAG_BY_EXTENSION.get(extname(path).toLowerCase());
  if (flag !== undefined) writeError(PROGRESS_TEXTS[lang].misnamed(path, flag));
}

export function warnIfMixed(releases: readonly string[], lang: Language): void {
  if (releases.length > 1) writeError(PROGRESS_TEXTS[lang].mixed(releases.join(', ')));
}

/** Files up to release 0.5 don't name theirs. */
function releasesIn(head: object): string[] {
  return 'releases' in head && Array.isArray(head.releases) ? head.releases.map(String) : ['<=0.5'];
}

function completeLines(lines: string[]): string[] {
  while (lines.at(-1) === '') lines.pop();
  const last = lines.at(-1) ?? '';
  const isSweep = lines.length > 1 || HEAD_START.startsWith(last.slice(0, HEAD_START.length));
  if (isSweep && parsed(last) === undefined) lines.pop();
  return lines;
}

/** Lines without the spaces and byte-order marks that editors add. */
async function loadLines(path: string): Promise<string[]> {
  const bytes = await loadBytes(path, FILE_BYTES_MAX);
  const decode = textDecoder(bytes, path);
  const lines = [''];
  // Never flushes the decoder, because a crash can cut the last line within a character.
  for (let start = 0; start < bytes.length; start += PART_BYTES) {
    const text = decode(bytes.subarray(start, start + PART_BYTES), { stream: true });
    for (const line of (lines.pop()! + text).split('\n')) lines.push(line);
  }
  return lines.map((line) => line.trim());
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

function isRow(value: unknown, { experiment, runs }: SavedHead): value is SavedRow {
  const { measures, result, run = -1, settings } = (value ?? {}) as Partial<SweepRow & Run>;
  const hasResult = !!(experiment ? result : measures);
  return Number.isInteger(run) && run >= 0 && run < runs && hasResult && !!settings;
}

function traceOf(row: SavedRow): string | undefined {
  return (('result' in row ? row.result : row) as Partial<SweepRow>).traceHash;
}

function lineOf(value: object): string {
  return `${JSON.stringify(value)}\n`;
}

const FLAG_BY_EXTENSION = new Map([
  ['.csv', '--csv'],
  ['.svg', '--chart'],
  ['.png', '--chart'],
  ['.html', '--report'],
]);
const HEAD_START = '{"type":"hearsay-sweep"';
/** Fits in a string, which a whole file may not. */
const PART_BYTES = 2 ** 24;
/** More than a sweep can have. */
const FILE_BYTES_MAX = 2 ** 32;
