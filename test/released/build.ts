/** Builds the releases from their commits. */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import type * as Library from '../../src/entries/hearsay.ts';
import { root } from '../support/ensure-built.ts';

export class Release {
  readonly commit: string;
  /** Scripts of its build that follow the compiler. */
  readonly #scripts: readonly string[];

  constructor(commit: string, scripts: readonly string[]) {
    this.commit = commit;
    this.#scripts = scripts;
  }

  /** True if the checkout has the commit. A shallow clone lacks it. */
  isIn(checkout = root): boolean {
    const args = ['cat-file', '-e', `${this.commit}^{commit}`];
    return spawnSync('git', args, { cwd: checkout }).status === 0;
  }

  /** Returns the text of one of its files. */
  read(path: string): string {
    return execFileSync('git', ['show', `${this.commit}:${path}`], { cwd: root, encoding: 'utf8' });
  }

  /** Path of its program. */
  program(checkout = root): string {
    return join(this.build(checkout), 'dist', 'cli', 'main.js');
  }

  /** Its import path `hearsay`. */
  library(): typeof Library {
    return this.load('hearsay') as typeof Library;
  }

  load(importPath: string, checkout = root): unknown {
    return createRequire(join(this.build(checkout), 'package.json'))(importPath);
  }

  /** Builds it once for each checkout. Returns the folder of its package. */
  build(checkout = root): string {
    const folder = join(checkout, '.cache', `released-${this.commit}`);
    if (existsSync(folder)) return folder;
    const draft = `${folder}.${process.pid}`;
    mkdirSync(draft, { recursive: true });
    const input = execFileSync('git', ['archive', this.commit], {
      cwd: checkout,
      maxBuffer: 2 ** 28,
    });
    execFileSync('tar', ['-x', '-C', draft], { input });
    symlinkSync(join(checkout, 'node_modules'), join(draft, 'node_modules'));
    const node = (...args: string[]) =>
      execFileSync(process.execPath, args, { cwd: draft, stdio: 'pipe' });
    const project = ['tsconfig.build.json', 'src'].find((name) => existsSync(join(draft, name)))!;
    node(join('node_modules', 'typescript', 'bin', 'tsc'), '-b', project, '--noCheck');
    for (const script of this.#scripts) node(join('scripts', script));
    // Another process may have built it in the meantime.
    if (existsSync(folder)) rmSync(draft, { recursive: true });
    else renameSync(draft, folder);
    return folder;
  }
}

const BUNDLING = ['bundle-charts.mjs', 'bundle.mjs', 'package-files.mjs'];
export const FIRST_RELEASE = new Release('ae56019', []);
/** Also 0.1.0. It added `send`, `runOnce`, waiting writes, key rotation and identities. */
export const SECOND_RELEASE = new Release('373cee04', BUNDLING);
/** 0.2.0. It added locks, and `joinCluster()` without options. */
export const RELEASE_WITH_LOCKS = new Release('9c359f58', BUNDLING);
/** 0.3.0. It added the referee and the cache. */
export const RELEASE_0_3 = new Release('bf652ddb', BUNDLING);
/** 0.4.0. It added `--design` files. */
export const RELEASE_0_4 = new Release('78e4acea', BUNDLING);
/** 0.5.0. It added announcements, topologies, and `--out` for every experiment. */
export const RELEASE_0_5 = new Release('06c9135b', BUNDLING);
/** 0.6.0. It added protocol level 2, `status`, `member-batch`, `sim burst` and `done`. */
export const RELEASE_0_6 = new Release('8c34807f', BUNDLING);
/** 0.7.0. It added protocol level 3, `ring.send`, `sim tour`, `sim load` and `sim zones`. */
export const RELEASE_0_7 = new Release('0ebb1c2b', BUNDLING);
/**
 * The only release that is guaranteed to share a cluster with this build.
 *
 * @alias
 */
export const LAST_RELEASE = RELEASE_0_7;
/** The programs, flags, files and stored data of all of them keep working. */
export const RELEASES = [
  FIRST_RELEASE,
  SECOND_RELEASE,
  RELEASE_WITH_LOCKS,
  RELEASE_0_3,
  RELEASE_0_4,
  RELEASE_0_5,
  RELEASE_0_6,
  RELEASE_0_7,
];
