/**
 * Newest results of each published group: `bench/results.json`. The documentation shows them, and a
 * new run prints the previous ones beside its own.
 */
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { version } from '../src/live/version.ts';
import type { Measurement } from './support/measurement.ts';

interface GroupResults {
  /** `npm run docs` refuses results from another version. */
  readonly version: string;
  /** Commit that was measured; a final `+` means uncommitted changes. */
  readonly commit: string;
  readonly date: string;
  /** Machine and its load before the run. */
  readonly machine: string;
  readonly seconds?: number;
  readonly lines: readonly Measurement[];
}

export class BenchResults {
  readonly #groups = readGroups();

  /** Previous result of a group's measurement with this index. */
  previous(group: string, index: number, { what }: Measurement): string | undefined {
    const line = this.#groups[group]?.lines[index];
    return line?.what === what ? line.measured : undefined;
  }

  save(group: string, machine: string, lines: readonly Measurement[], seconds: number): void {
    const date = new Date().toISOString().slice(0, 10);
    const results = { version, commit: commit(), date, machine, seconds, lines };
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
