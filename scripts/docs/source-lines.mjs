// The table of source lines by product in docs/contributing/architecture.md.
import { globSync } from 'node:fs';
import { sep } from 'node:path';
import { root } from '../checkout.mjs';
import { read } from './files.mjs';
import { count, table } from './table.mjs';

/** A file counts toward the product with the longest folder that contains it. */
const PRODUCTS = {
  'membership, with its transport and encryption': ['core', 'membership', 'live/net'],
  'data: state, topics and queries': [
    'features/state',
    'features/topics',
    'features/queries',
    'features/channel',
  ],
  'application features and adapters': ['features', 'adapters'],
  'shared by these: API, discovery, disk, metrics': ['cluster', 'live', 'entries'],
  'daemon, commands and dashboard': ['agent', 'cli', 'web/dashboard'],
  'simulator and lab': ['sim', 'lab', 'systems', 'web'],
};

export function sourceLineTable() {
  const folders = Object.values(PRODUCTS).flat();
  const longestFirst = folders.toSorted((a, b) => b.length - a.length);
  const lines = new Map(folders.map((folder) => [folder, 0]));
  for (const file of globSync('{src,web}/**/*.{ts,tsx}', { cwd: root, exclude: ['**/*.test.*'] })) {
    const path = file.replaceAll(sep, '/').replace(/^src\//, '');
    const folder = longestFirst.find((each) => path.startsWith(`${each}/`));
    if (folder === undefined) throw new Error(`${file} belongs to no product: add its folder`);
    lines.set(folder, lines.get(folder) + read(file).split('\n').length - 1);
  }
  const rows = Object.entries(PRODUCTS).map(([product, own]) => {
    const sum = own.reduce((total, folder) => total + lines.get(folder), 0);
    const names = own.map((folder) => `\`${folder}\``).join(', ');
    return [product, names, count(Math.round(sum / 1000) * 1000)];
  });
  return table(['product', 'folders', 'lines'], rows, { right: [false, false, true] });
}
