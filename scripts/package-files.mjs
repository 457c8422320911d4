// Writes the declarations for CommonJS, and .npmignore files. The package gets the bundle, the web
// pages and the declarations that `exports` reach. The rest of dist/ is for tests and scripts.
import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { root } from './checkout.mjs';
import { entryPoints } from './entry-points.mjs';

const write = (path, lines) => writeFileSync(join(root, 'dist', path), `${lines.join('\n')}\n`);
const declarations = (path) => readFileSync(join(root, 'dist', `${path}.d.ts`), 'utf8');

// A second copy of the types would have classes that are incompatible with the first.
for (const path of entryPoints) {
  const target = posix.relative(posix.dirname(`bundle/${path}`), `${path}.js`);
  const hasDefault = /^export (default|\{.*\bdefault\b)/m.test(declarations(path));
  write(
    `bundle/${path}.d.cts`,
    (hasDefault ? ['*', '{ default }'] : ['*']).flatMap((names) => [
      '// @ts-ignore Node.js can require an ES module, which TypeScript allows only from 5.8.',
      `export ${names} from '${target}';`,
    ]),
  );
}

const reached = new Set(entryPoints);
for (const path of reached) {
  for (const [, target] of declarations(path).matchAll(
    /(?:from |import[ (])['"](\.\S*?)\.[jt]s['"]/g,
  ))
    reached.add(posix.join(path, '..', target));
}
writeIgnoreFiles('.');

/** Writes a file into each folder, because npm is slow with one long list. */
function writeIgnoreFiles(folder) {
  const ignored = [];
  for (const entry of readdirSync(join(root, 'dist', folder), { withFileTypes: true })) {
    const path = posix.join(folder, entry.name);
    if (['bundle', 'web'].includes(path)) continue;
    if (entry.isDirectory()) writeIgnoreFiles(path);
    else if (path.endsWith('.d.ts') && !reached.has(path.replace('.d.ts', '')))
      ignored.push(`/${entry.name}`);
  }
  if (folder === 'cli') ignored.push('!/main.js', '!/code-cache.js');
  write(`${folder}/.npmignore`, ['/.*', '/*.js', '/*.map', '/*.tsbuildinfo', '/*.txt', ...ignored]);
}
