import { spawnSync } from 'node:child_process';
import { chmodSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { renameSync, statSync, symlinkSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { beforeAll, describe, expect, test } from 'vitest';
import { BUILD_MS_MAX, ensureBuilt, root } from '../../test/support/ensure-built.ts';
import { temporaryFolder } from '../../test/support/temporary-folder.ts';

const LOADER = pathToFileURL(join(root, 'dist/cli/code-cache.js')).href;

beforeAll(() => ensureBuilt(), BUILD_MS_MAX);

/** A script that has run once with a cache folder. */
function cached() {
  const home = temporaryFolder();
  const [script, folder] = [join(home, 'script.cjs'), join(home, 'hearsay')];
  const program = `import { loadScript } from '${LOADER}';
    const { exports, saveCache } = loadScript(new URL('${pathToFileURL(script).href}'));
    console.log(exports.main());
    saveCache();`;
  const write = (result: string) =>
    writeFileSync(script, `(function (exports) {\nexports.main = () => ${result};\n})`);
  const run = (variables = {}) => {
    const env = { XDG_CACHE_HOME: home, ...variables };
    const done = spawnSync(process.execPath, ['--input-type=module', '-e', program], {
      env,
      encoding: 'utf8',
    });
    expect([done.status, done.stderr]).toEqual([0, '']);
    return done.stdout.trim();
  };
  write('1');
  run();
  return { file: join(folder, readdirSync(folder)[0]!), folder, home, run, script, write };
}

describe.skipIf(process.platform === 'win32')('the code cache', () => {
  test('is written once, and keeps the positions in stack traces', () => {
    const { file, run, script, write } = cached();
    write('new Error().stack');
    run();
    const { ino } = statSync(file);
    expect(run()).toContain(`${script}:2:22`);
    expect(statSync(file).ino).toBe(ino);
  });

  test.for<[string, (file: string) => void]>([
    ['empty', (file) => truncateSync(file)],
    ['truncated', (file) => truncateSync(file, 100)],
    ['corrupted', (file) => writeFileSync(file, readFileSync(file).fill(7, 80, 120))],
    ['writable by others', (file) => chmodSync(file, 0o666)],
  ])('is replaced if it is %s', ([, damage]) => {
    const { file, run } = cached();
    const { ino } = statSync(file);
    damage(file);
    expect(run()).toBe('1');
    expect(statSync(file).ino).not.toBe(ino);
  });

  test('is not used for another build of the same length', () => {
    const { folder, run, write } = cached();
    write('2');
    expect([run(), readdirSync(folder).length]).toEqual(['2', 1]);
  });

  test('is kept apart from that of another engine, and replaced if it comes from one', () => {
    const { file, folder, run } = cached();
    run({ NODE_OPTIONS: '--disallow-code-generation-from-strings' }); // Flags are part of V8's tag.
    const others = readdirSync(folder).filter((name) => join(folder, name) !== file);
    expect(others).toHaveLength(1);
    renameSync(join(folder, others[0]!), file);
    const { ino } = statSync(file);
    expect(run()).toBe('1');
    expect(statSync(file).ino).not.toBe(ino);
  });

  test.for<[string, (cache: ReturnType<typeof cached>) => void]>([
    ['file', ({ file }) => chmodSync(file, 0o666)],
    ['folder', ({ folder }) => chmodSync(folder, 0o777)],
    ['home', ({ home }) => chmodSync(home, 0o777)],
    [
      'link',
      ({ file, home }) => {
        renameSync(file, join(home, 'target'));
        symlinkSync(join(home, 'target'), file);
      },
    ],
  ])('does not run code with a valid checksum from an unsafe %s', ([, expose]) => {
    const cache = cached();
    const preload = join(cache.home, 'same-checksum.cjs');
    writeFileSync(preload, `require('node:zlib').crc32 = () => 0;`);
    const run = () => cache.run({ NODE_OPTIONS: `--require ${JSON.stringify(preload)}` });
    run();
    cache.write('2');
    expect(run()).toBe('1'); // The cache now holds other code than the script.
    expose({ ...cache, file: join(cache.folder, `script-${process.version}-0`) });
    expect(run()).toBe('2');
  });

  test('reads a script that is not ASCII', () => {
    const { run, write } = cached();
    write(`'é✓'`);
    expect([run(), run(), run({ XDG_CACHE_HOME: '' })]).toEqual(['é✓', 'é✓', 'é✓']);
  });

  test('leaves nothing behind if it cannot be written', () => {
    const { file, folder, run } = cached();
    rmSync(file);
    mkdirSync(file);
    expect([run(), readdirSync(folder).length]).toEqual(['1', 1]);
  });

  test.for(['home', 'folder'] as const)('is off if others can write to its %s', (which) => {
    const cache = cached();
    rmSync(cache.file);
    chmodSync(cache[which], 0o777);
    expect([cache.run(), readdirSync(cache.folder)]).toEqual(['1', []]);
  });

  test('is off with NODE_DISABLE_COMPILE_CACHE', () => {
    const { file, folder, run } = cached();
    rmSync(file);
    expect([run({ NODE_DISABLE_COMPILE_CACHE: '1' }), readdirSync(folder)]).toEqual(['1', []]);
  });
});
