import { join, relative } from 'node:path';
import { root } from '../checkout.mjs';

export const dist = join(root, 'dist');
export const bundle = join(dist, 'bundle');
/** A module's path in dist/, without the extension. */
export const pathOf = (file) => between(dist, file).replace(/\.js$/, '');
export const fileOf = (path) => join(dist, `${path}.js`);

export function between(from, to) {
  return relative(from, to).replaceAll('\\', '/') || '.';
}
