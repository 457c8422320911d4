// Each file in src/entries/ is an import path, except the program.
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { root } from './checkout.mjs';

/** Paths in dist/ without an extension, such as `entries/nestjs/socket.io`. */
export const entryPoints = readdirSync(join(root, 'src', 'entries'), { recursive: true })
  .filter((file) => /(?<!\.test)\.ts$/.test(file) && file !== 'program.ts')
  .map((file) => `entries/${file.replaceAll('\\', '/').replace(/\.ts$/, '')}`)
  .toSorted();
