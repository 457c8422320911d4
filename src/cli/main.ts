#!/usr/bin/env node
/** Starts the program. Services name this file, so its path is the same in every package. */
cacheCompiledCode();
await import(new URL('../bundle/entries/program.js', import.meta.url).href);

/**
 * Lets Node.js 22 and later reuse compiled code, which saves a fifth of the startup time. The cache
 * is executable code, so it must not go to the shared temporary folder, which is the default.
 */
function cacheCompiledCode(): void {
  try {
    // Faster than imports, which evaluate every lazy export of a built-in module.
    const { enableCompileCache } = process.getBuiltinModule('node:module') as {
      enableCompileCache?: (folder: string) => void;
    };
    const folder = process.env['XDG_CACHE_HOME'] || `${process.env['HOME'] ?? ''}/.cache`;
    const { mode, uid } = process.getBuiltinModule('node:fs').statSync(folder);
    const isPrivate = uid === process.getuid?.() && (mode & 0o022) === 0;
    if (isPrivate) enableCompileCache?.(`${folder}/hearsay`);
  } catch {
    // Containers and services often have no cache folder.
  }
}
