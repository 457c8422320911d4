import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { samplesOf } from './samples.ts';

/** Writes each sample of a page to the file that its first line names, after `change`. */
export function writeSamples(page: string, folder: string, change: (code: string) => string): void {
  for (const code of samplesOf(page)) {
    const file = join(folder, /^\/\/ (\S+)\n/.exec(code)![1]!);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, change(code));
  }
}
