/**
 * Reuses compiled code between starts. A cache that is missing or unusable only costs time.
 *
 * The cache is executable code, so it's only kept where no other user can write. This file runs
 * before the bundle, so it imports nothing from the project.
 */
import type { Stats } from 'node:fs';
import type { Script } from 'node:vm';

// Faster than imports, which evaluate every lazy export of a built-in module.
const { isAscii } = process.getBuiltinModule('node:buffer');
const fs = process.getBuiltinModule('node:fs');
const modules = process.getBuiltinModule('node:module');
const paths = process.getBuiltinModule('node:path');

export interface LoadedScript {
  readonly exports: unknown;
  /** Call it after startup, so that the cache holds the functions that have run. */
  readonly saveCache: () => void;
}

/** Caches the ES modules that are imported from now on. */
export function cacheModules(): void {
  const folder = cacheFolder();
  if (folder !== undefined) modules.enableCompileCache(folder);
}

/**
 * Like `require`, for a CommonJS file that doesn't call `import()`. The file includes its
 * wrapper, `(function (exports, require, __filename) { … })`, as adding it would copy megabytes.
 */
export function loadScript(url: URL): LoadedScript {
  const path = process.getBuiltinModule('node:url').fileURLToPath(url);
  const source = fs.readFileSync(path);
  const folder = cacheFolder();
  if (folder === undefined) return { exports: run(compile(source, path), path), saveCache() {} };

  const file = paths.join(folder, cacheName(path));
  // V8 only compares the length of the source, and crashes on damaged data.
  const sourceSum = crc32(source);
  const cachedData = readCache(file, sourceSum);
  const script = compile(source, path, cachedData);
  const isCached = cachedData !== undefined && script.cachedDataRejected !== true;
  // A closure would keep the file's bytes in memory.
  return {
    exports: run(script, path),
    saveCache: isCached ? () => {} : writeCache.bind(undefined, file, sourceSum, script),
  };
}

/** Node.js keeps a large Latin-1 string outside the heap, so this also beats a plain `require`. */
function compile(source: Buffer, filename: string, cachedData?: Buffer): Script {
  const code = source.toString(isAscii(source) ? 'latin1' : 'utf8');
  return new (process.getBuiltinModule('node:vm').Script)(code, { filename, cachedData });
}

function run(script: Script, path: string): unknown {
  const exports = {};
  const wrapper = script.runInThisContext() as (...args: unknown[]) => void;
  wrapper(exports, modules.createRequire(path), path);
  return exports;
}

function cacheFolder(): string | undefined {
  const { HOME = '', NODE_DISABLE_COMPILE_CACHE, XDG_CACHE_HOME } = process.env;
  const isNode = !('bun' in process.versions || 'deno' in process.versions);
  if (!isNode || NODE_DISABLE_COMPILE_CACHE !== undefined) return undefined;
  const folder = paths.join(XDG_CACHE_HOME || `${HOME}/.cache`, 'hearsay');
  try {
    if (!isPrivate(fs.statSync(paths.dirname(folder)))) return undefined;
    fs.mkdirSync(folder, { recursive: true, mode: 0o700 });
    return isPrivate(fs.statSync(folder)) ? folder : undefined;
  } catch {
    return undefined; // Containers and services often have no cache folder.
  }
}

function isPrivate({ mode, uid }: Stats): boolean {
  return uid === process.getuid?.() && (mode & 0o022) === 0;
}

/** One file per installation and engine, so an upgrade replaces the cache of the old build. */
function cacheName(path: string): string {
  const engine = process.getBuiltinModule('node:v8').cachedDataVersionTag();
  return `script-${process.version}-${crc32(`${engine} ${path}`).toString(16)}`;
}

/** The file is a checksum of the source and V8's data, followed by that data. */
function readCache(file: string, sourceSum: number): Buffer | undefined {
  try {
    const stats = fs.lstatSync(file);
    if (!stats.isFile() || !isPrivate(stats)) return undefined;
    const bytes = fs.readFileSync(file);
    const data = bytes.subarray(HEADER_BYTES);
    return bytes.readUInt32LE() === crc32(data, sourceSum) ? data : undefined;
  } catch {
    return undefined;
  }
}

function writeCache(file: string, sourceSum: number, script: Script): void {
  const temporary = `${file}.${process.pid}`;
  try {
    const data = script.createCachedData();
    const header = Buffer.alloc(HEADER_BYTES);
    header.writeUInt32LE(crc32(data, sourceSum));
    fs.writeFileSync(temporary, Buffer.concat([header, data]), { flag: 'wx', mode: 0o600 });
    fs.renameSync(temporary, file);
  } catch {
    fs.rm(temporary, () => {}); // The disk is full or read-only.
  }
}

function crc32(data: Buffer | string, start?: number): number {
  return process.getBuiltinModule('node:zlib').crc32(data, start);
}

/** Keeps the data aligned, which saves V8 a copy. */
const HEADER_BYTES = 8;
