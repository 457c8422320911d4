// Compiled modules behind `exports` of package.json, as paths in dist/ without an extension.
import { readFileSync, readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { root } from './checkout.mjs';

const manifest = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));

export const entryPoints = Object.values(manifest.exports)
  .flatMap((target) => target.default?.match(/^\.\/dist\/bundle\/(.*)\.js$/)[1] ?? [])
  .flatMap((path) => {
    if (!path.includes('*')) return path;
    const folder = join(root, 'src', path.split('*')[0]);
    return readdirSync(folder).map((name) => path.replace('*', basename(name, '.ts')));
  });
