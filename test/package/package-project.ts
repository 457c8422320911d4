/** Another project, which installs the packed package. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { withoutTypes } from '../manual/samples.ts';
import { root } from '../support/ensure-built.ts';
import { packedPackage } from '../support/packed-package.ts';
import { temporaryFolder } from '../support/temporary-folder.ts';

const manifest = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as {
  dependencies: Record<string, string>;
  peerDependencies: Record<string, string>;
};
export const DEPENDENCIES = manifest.dependencies;
export const PEERS = Object.keys(manifest.peerDependencies);

/** The oldest supported compiler, and Node.js types that it accepts. */
export const OLDEST_TYPESCRIPT = ['typescript@5.4.5', '@types/node@20.19.43'];

/** All import paths, each with its file in the build that is not bundled. */
export const ENTRIES = readdirSync(join(root, 'src', 'entries'), {
  encoding: 'utf8',
  recursive: true,
})
  .filter((file) => /(?<!\.test)\.ts$/.test(file) && file !== 'program.ts')
  .map((file) => ({
    name: file === 'hearsay.ts' ? 'hearsay' : `hearsay/${file.replace(/\.ts$/, '')}`,
    compiled: join(root, 'dist', 'entries', file.replace(/ts$/, 'js')),
    isAdapter: readFileSync(join(root, 'src', 'entries', file), 'utf8').includes('../adapters/'),
  }));

/** Create it at the top of a test file. */
export class PackageProject {
  readonly folder = temporaryFolder();
  readonly main = this.tool('hearsay');
  #tarball: string | undefined;

  get tarball(): string {
    return (this.#tarball ??= packedPackage(this.folder));
  }

  install(...others: string[]): void {
    this.write('package.json', '{}');
    this.run('npm', 'install', '--prefer-offline', '--ignore-scripts', this.tarball, ...others);
  }

  /** Returns the path of a command that was installed in the project. */
  tool(name: string): string {
    return join(this.folder, 'node_modules', '.bin', name);
  }

  /** Path of `tsc`. Version 7 is the checkout's; 5.4 needs {@link OLDEST_TYPESCRIPT}. */
  compiler(version: string): string {
    return version === '7' ? join(root, 'node_modules', '.bin', 'tsc') : this.tool('tsc');
  }

  /** Adds the optional peers that only the checkout has, and their types. */
  linkPeers(...others: string[]): void {
    for (const name of [...PEERS, ...others].flatMap((peer) => [peer, `@types/${peer}`])) {
      const target = join(root, 'node_modules', name);
      const link = join(this.folder, 'node_modules', name);
      if (!existsSync(target) || existsSync(link)) continue;
      mkdirSync(dirname(link), { recursive: true });
      symlinkSync(target, link);
    }
  }

  /** Writes the application from the README to `app.mjs`. */
  writeReadmeProgram(): void {
    const readme = this.read('node_modules/hearsay/README.md');
    this.write('app.mjs', withoutTypes(/\/\/ app\.mts\n.*?(?=```)/s.exec(readme)![0]));
  }

  /** Writes `same.cjs`. It prints `true` if `import` and `require` load one copy of the code. */
  writeSharingProgram(): void {
    this.write(
      'same.cjs',
      `const { UsageError } = require('hearsay/lab');`,
      `import('hearsay').then((main) => console.log(String(main.UsageError === UsageError)));`,
    );
  }

  /** Writes `later.mjs`. It needs each module that is loaded at its first use. */
  writeLaterProgram(): void {
    this.write(
      'later.mjs',
      `import { HearsayError, joinCluster, joinSerf, observeCluster } from 'hearsay';`,
      'const print = (error) => console.log(error instanceof HearsayError ? error.code : error);',
      `joinCluster({ name: 'a', bind: '127.0.0.1:0' }).then(async (node) => {`,
      '  const nodes = node.self.address;',
      `  for (const system of ['serf', 'redis-cluster', 'cassandra'])`,
      '    await observeCluster({ system, nodes, timeoutMs: 100 }).catch(print);',
      `  const options = { name: 'b', bind: '127.0.0.1:0', seeds: nodes, joinTimeoutMs: 100 };`,
      '  await joinSerf(options).catch(print);',
      '  await node.leave();',
      '});',
    );
  }

  read(file: string): string {
    return readFileSync(join(this.folder, file), 'utf8');
  }

  write(file: string, ...lines: string[]): void {
    mkdirSync(dirname(join(this.folder, file)), { recursive: true });
    writeFileSync(join(this.folder, file), lines.join('\n'));
  }

  /** Returns the standard output. Throws if the command fails. */
  run(command: string, ...args: string[]): string {
    const { status, stderr, stdout } = this.attempt(command, ...args);
    if (status !== 0) throw new Error(`${command} ${args.join(' ')}:\n${stdout}${stderr}`);
    return stdout;
  }

  attempt(command: string, ...args: string[]) {
    return spawnSync(command, args, { cwd: this.folder, encoding: 'utf8', timeout: RUN_MS_MAX });
  }
}

/** A node of hearsay does not answer in the protocol of another system. */
export const LATER_OUTPUT = 'NO_ANSWER\n'.repeat(4);

/** A longer command hangs. */
const RUN_MS_MAX = 170_000;
