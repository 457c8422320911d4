/**
 * The file of `--out`: a line of JSON for the plan, then one for each finished run. Runs that the
 * plan lacks stay in the file without a position. Each line ends with a checksum.
 */
import { appendFileSync, existsSync, realpathSync, renameSync } from 'node:fs';
import { statSync, writeFileSync } from 'node:fs';
import { extname } from 'node:path';
import { writeError } from '../../../cli/output.ts';
import type { Language } from '../../../cli/text/language.ts';
import { loadBytes, textDecoder } from '../../../live/files/text-file.ts';
import { refuse } from '../../basics/parameter.ts';
import type { Request, Results, Run } from '../../runner/experiment.ts';
import type { SweepHead, SweepRow } from '../../sweep/sweep-results.ts';
import { PROGRESS_TEXTS } from '../text/progress-texts.ts';
import { hashOf } from './run-id.ts';
import type { Shards } from './shard.ts';

export interface PlanHead extends Omit<SweepHead, 'parameters'> {
  /** A sweep has its parameters instead. */
  readonly experiment?: Request & Pick<Results, 'varied'>;
}

export interface SavedHead extends PlanHead {
  readonly type: typeof FORMAT.type;
  /** Version 1, up to release 0.8, has no ids and no checksums. */
  readonly version: number;
  /** Equal in all shards of a plan. */
  readonly plan: string;
  /** The release that measured the runs. Only version 1 can have several. */
  readonly releases: readonly string[];
  readonly shards?: Shards | undefined;
}

export type ResultRow = SweepRow | Run;

export interface SavedRun {
  /** Identifies what produced the row. */
  readonly id: string | undefined;
  /** Its `run` is the position in the plan, if the plan has it. */
  readonly row: Omit<ResultRow, 'run'> & { readonly run?: number | undefined };
}

/** A head and the runs below it. `place` is a file and a line. */
export interface Section {
  readonly head: SavedHead;
  readonly place: string;
  readonly runs: (SavedRun & { readonly place: string })[];
}

export interface SavedFile {
  /** Several, if files were concatenated. */
  readonly sections: readonly Section[];
  /** The place of a last line that was not written completely. */
  readonly cutOff?: string;
}

export const FORMAT = { type: 'hearsay-sweep', version: 2 } as const;

/** Replaces an existing file atomically, so that a crash loses no results. */
export function writeResults(path: string, head: SavedHead, runs: readonly SavedRun[]): void {
  const file = existsSync(path) && statSync(path).isFile() ? realpathSync(path) : undefined;
  const target = file === undefined ? path : `${file}.new`;
  writeFileSync(target, lineOf(head, head));
  // All lines together can be longer than the longest string.
  for (let i = 0; i < runs.length; i += 1000) appendRuns(target, head, runs.slice(i, i + 1000));
  if (file !== undefined) renameSync(target, file);
}

export function appendRuns(path: string, head: SavedHead, runs: readonly SavedRun[]): void {
  appendFileSync(path, runs.map(({ id, row }) => lineOf({ ...row, id }, head)).join(''));
}

/** Returns a function that performs a write, unless another process has changed the file. */
export function soleWriter(path: string): (write: () => void) => void {
  const stateOf = (): string => {
    const stats = statSync(path, { throwIfNoEntry: false });
    return stats?.isFile() ? `${stats.ino} ${stats.size}` : '';
  };
  let known = stateOf();
  return (write) => {
    if (stateOf() !== known) refuse(`another process writes to ${path}: give each its own file`);
    write();
    known = stateOf();
  };
}

/** @throws UsageError that names the line that `--out` didn't write that way */
export async function readResults(path: string): Promise<SavedFile> {
  const lines = await loadLines(path);
  const sections: Section[] = [];
  for (const [i, line] of lines.entries()) {
    if (line === '') continue;
    const place = `${path}:${i + 1}`;
    const { sum, ...value } = parsed(line) ?? {};
    const section = sections.at(-1);
    const mayBeOurs = section || HEAD_START.startsWith(line.slice(0, HEAD_START.length));
    if (mayBeOurs && i === lines.length - 1 && parsed(line) === undefined)
      return { sections, cutOff: place };
    if (isHead(value)) {
      if (value.version > FORMAT.version)
        refuse(`${place}: a newer release wrote this file: upgrade hearsay`);
      if ((value.version !== 1 || sum !== undefined) && sum !== hashOf(value))
        refuse(`${place}: this line was edited or damaged: restore it`);
      // Files up to release 0.5 don't name theirs.
      sections.push({ head: { ...value, releases: value.releases ?? ['<=0.5'] }, place, runs: [] });
    } else if (section === undefined) {
      refuse(`${place}: this line was not written by --out`);
    } else if (section.head.version === 1 ? isRow(value, section.head) : sum === hashOf(value)) {
      const { id, ...row } = value as SavedRun['row'] & Pick<SavedRun, 'id'>;
      section.runs.push({ id, row, place });
    } else if (line.includes(HEAD_START, 1)) {
      refuse(
        `${place}: a cut-off line runs into another file: delete the text before ${HEAD_START}`,
      );
    } else {
      refuse(`${place}: this line was edited or damaged: restore it, or delete it`);
    }
  }
  return { sections };
}

/** The runs with none of these ids, each once and without a position. */
export function otherRuns(saved: readonly SavedRun[], ids: Iterable<unknown>): SavedRun[] {
  const taken = new Set(ids);
  const others = new Map(saved.filter(({ id }) => !taken.has(id)).map(({ id, row }) => [id, row]));
  return Array.from(others, ([id, row]) => ({ id, row: { ...row, run: undefined } }));
}

/** Names the release of a file. */
export function releaseOf({ releases }: Pick<SavedHead, 'releases'>): string {
  return releases.join(' + ');
}

/** Warns about a name such as `results.csv`, which promises another format. */
export function warnIfMisnamed(path: string, lang: Language): void {
  const flag = FLAG_BY_EXTENSION.get(extname(path).toLowerCase());
  if (flag !== undefined) writeError(PROGRESS_TEXTS[lang].misnamed(path, flag));
}

/** Lines without the spaces, byte-order marks and empty last lines that editors add. */
async function loadLines(path: string): Promise<string[]> {
  const bytes = await loadBytes(path, FILE_BYTES_MAX);
  const decode = textDecoder(bytes, path);
  const lines = [''];
  // Never flushes the decoder, because a crash can cut the last line within a character.
  for (let start = 0; start < bytes.length; start += PART_BYTES) {
    const text = decode(bytes.subarray(start, start + PART_BYTES), { stream: true });
    for (const line of (lines.pop()! + text).split('\n')) lines.push(line);
  }
  const trimmed = lines.map((line) => line.trim());
  return trimmed.slice(0, trimmed.findLastIndex(Boolean) + 1);
}

function parsed(line: string): { readonly sum?: unknown } | undefined {
  try {
    return Object(JSON.parse(line)) as object;
  } catch {
    return undefined;
  }
}

function isHead(value: object): value is Omit<SavedHead, 'releases'> & Partial<SavedHead> {
  return 'type' in value && value.type === FORMAT.type;
}

function isRow(value: object, { experiment, runs }: SavedHead): boolean {
  const { measures, result, run = -1, settings } = value as Partial<SweepRow & Run>;
  const hasResult = !!(experiment ? result : measures);
  return Number.isInteger(run) && run >= 0 && run < runs && hasResult && !!settings;
}

function lineOf(value: object, { version }: SavedHead): string {
  return `${JSON.stringify(version === 1 ? value : { ...value, sum: hashOf(value) })}\n`;
}

const FLAG_BY_EXTENSION = new Map([
  ['.csv', '--csv'],
  ['.svg', '--chart'],
  ['.png', '--chart'],
  ['.html', '--report'],
]);
const HEAD_START = `{"type":"${FORMAT.type}"`;
/** Fits in a string, which a whole file may not. */
const PART_BYTES = 2 ** 24;
/** More than a sweep can have. */
const FILE_BYTES_MAX = 2 ** 32;
