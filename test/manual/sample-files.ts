import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { samplesOf, withoutTypes } from './samples.ts';

/**
 * Writes each sample of a page to the file that its first line names, after `change`.
 *
 * @param asJavaScript removes the types, for a project without a TypeScript compiler
 */
export function writeSamples(
  page: string,
  folder: string,
  change: (code: string) => string,
  { asJavaScript = false } = {},
): void {
  for (const code of samplesOf(page)) {
    const file = join(folder, /^\/\/ (\S+)\n/.exec(code)![1]!);
    mkdirSync(dirname(file), { recursive: true });
    if (asJavaScript) writeFileSync(file.replace(/ts$/, 'js'), withoutTypes(change(code)));
    else writeFileSync(file, change(code));
  }
}
