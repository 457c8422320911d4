/**
 * Newest results of each published group: `bench/results.json`. The documentation shows them, and a
 * new run prints the previous ones beside its own.
 */
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { version } from '../src/live/version.ts';
import type { Measurement } from './support/measurement.ts';

interface GroupRun {
  readonly machine: string;
  /** Cores that other work kept busy just before the run. */
  readonly otherLoad: number;
  readonly seconds: number;
  readonly lines: readonly Measurement[];
}

interface GroupResults extends GroupRun {
  /** `npm run docs` refuses results from another version. */
  readonly version: string;
  /** Commit that was measured; a final `+` means uncommitted changes. */
  readonly commit: string;
  readonly date: string;
}

export class BenchResults {
  readonly #groups = readGroups();

  /** Previous result of a group's measurement with this index. */
  previous(group: string, index: number, { what }: Measurement): string | undefined {
    const line = this.#groups[group]?.lines[index];
    return line?.what === what ? line.measured : undefined;
  }

  save(group: string, run: GroupRun): void {
    const date = new Date().toISOString().slice(0, 10);
    const results = { version, commit: commit(), date, ...run };
    // Another command may have saved its groups in the meantime.
    const groups = { ...readGroups(), [group]: results };
    writeFileSync(FILE, `${JSON.stringify(groups, undefined, 2)}\n`);
  }
}

function readGroups(): Record<string, GroupResults> {
  return JSON.parse(readFileSync(FILE, 'utf8')) as Record<string, GroupResults>;
}

function commit(): string {
  const git = (...args: string[]): string => execFileSync('git', args, { encoding: 'utf8' }).trim();
  const changes = git('status', '--porcelain', '--', '.', `:!${FILE}`);
  return git('rev-parse', '--short', 'HEAD') + (changes === '' ? '' : '+');
}

/** In the checkout that the benchmark runs in. */
const FILE = 'bench/results.json';
