// Turns the script `prepare` off while `npm pack` runs, and on again afterwards. An install from
// git needs that script, but npm warns of it when a user installs the packed file.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from './checkout.mjs';

const path = join(root, 'package.json');
const key = process.argv[2] === 'off' ? '"prepare:off":' : '"prepare":';
writeFileSync(path, readFileSync(path, 'utf8').replace(/"prepare(:off)?":/, key));
