/** Changes a line in a copy of the compiled product and runs the search there. */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Outcome, Violation } from '../../src/entries/sim.ts';
import type { LockRun, LockRunKind, runLockSeed } from '../../src/lab/locks/lock-search.ts';
import { oldLocks } from '../released/old-locks.ts';
import type { LockMutation } from './locks/lock-mutation.ts';
import type { Mutation } from './mutations.ts';

/** A copy of the product with a planted bug. Call `remove` at the end. */
export class MutatedBuild {
  readonly folder: string;

  /** @param root folder of the project, which must be built */
  constructor(root: string, { file, text, instead }: Mutation) {
    this.folder = mkdtempSync(join(tmpdir(), 'hearsay-planted-'));
    for (const name of ['dist', 'package.json']) {
      cpSync(join(root, name), join(this.folder, name), { recursive: true, filter: isNeeded });
    }
    symlinkSync(join(root, 'node_modules'), join(this.folder, 'node_modules'));
    const path = join(this.folder, 'dist', compiled(file));
    writeFileSync(path, replaced(readFileSync(path, 'utf8'), text, instead));
  }

  /** Searches these seeds for the first violation. */
  search(seeds: number, shrinkRuns = 0): Finding | undefined {
    const flags = ['--seeds', `${seeds}`, '--shrink-runs', `${shrinkRuns}`, '--first'];
    const report = this.#sim('search', ...flags, '--out', this.folder);
    return (report as { readonly found: readonly Finding[] }).found[0];
  }

  /** Searches the lab of locks for the first violation. */
  searchLocks(plant: LockMutation, from: number, seeds: number): LockRun | undefined {
    const { kind } = plant;
    if (plant.needsOldRelease) return this.#searchBesideOldLocks(kind, from, seeds);
    const flags = ['--kind', kind, '--from', `${from}`, '--seeds', `${seeds}`, '--first'];
    return (this.#sim('locks', ...flags) as { readonly found: readonly LockRun[] }).found[0];
  }

  /** Violations of a recorded scenario in this copy. */
  replay(file: string): readonly Violation[] {
    const report = this.#sim('replay', file);
    return (report as { readonly outcome: Outcome }).outcome.violations;
  }

  /** The program does not have the code of release 0.2.0. */
  #searchBesideOldLocks(kind: LockRunKind, from: number, seeds: number): LockRun | undefined {
    const path = join(this.folder, 'dist', 'lab', 'locks', 'lock-search.js');
    const search = createRequire(import.meta.url)(path) as { runLockSeed: typeof runLockSeed };
    const createOldLocks = oldLocks();
    for (let seed = from; seed < from + seeds; seed++) {
      const run = search.runLockSeed({ seed, kind, createOldLocks });
      if (run.violation !== undefined) return run;
    }
    return undefined;
  }

  #sim(...words: string[]): unknown {
    const main = join(this.folder, 'dist', 'cli', 'main.js');
    const run = spawnSync(process.execPath, [main, 'sim', ...words, '--json'], {
      encoding: 'utf8',
      maxBuffer: 64_000_000,
    });
    if (run.status !== 0 && run.status !== 1) throw new Error(`sim failed: ${run.stderr}`);
    return JSON.parse(run.stdout);
  }

  remove(): void {
    rmSync(this.folder, { recursive: true });
  }
}

export interface Finding {
  readonly seed: number;
  readonly violation: Violation;
  /** Path of the replay file in the copy. */
  readonly file: string;
}

/** Counts a text in another one, ignoring white space. */
export function occurrences(whole: string, text: string): number {
  return [...whole.matchAll(patternOf(text))].length;
}

/** True for files that Node.js runs, not for types and maps. */
function isNeeded(path: string): boolean {
  return !/\.(d\.ts|map|tsbuildinfo)$/.test(path);
}

export function compiled(file: string): string {
  return file.replace(/\.ts$/, '.js');
}

function replaced(whole: string, text: string, instead: string): string {
  if (occurrences(whole, text) !== 1) throw new Error(`this text must stand once: ${text}`);
  return whole.replace(patternOf(text), () => instead);
}

function patternOf(text: string): RegExp {
  const words = text.trim().split(/\s+/);
  return new RegExp(
    words.map((word) => word.replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&')).join('\\s+'),
    'gu',
  );
}
