import { existsSync } from 'node:fs';
import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { isExample } from '../../own/examples.ts';
import { systemKey } from '../../designs/system-names.ts';

/** True if a value of `--design` names a file or an example. No built-in has a dot or a slash. */
export function isDesignPath(design: string): boolean {
  return /[./\\]/.test(design) || isExample(design);
}

/**
 * Returns the file that a value of `--design` stands for. A file that doesn't exist, such as
 * `swim.mjs`, falls back to the shipped example. `./swim.mjs` never does.
 */
export function fileOf(design: string): string {
  const name = isExample(design) ? `${design}.mjs` : design.replace(/^examples\/gossip\//, '');
  if (!isExample(design) && (existsSync(design) || !/^(exercises\/)?[\w-]+\.mjs$/.test(name)))
    return design;
  const shipped = fileURLToPath(new URL(`../../../../examples/gossip/${name}`, import.meta.url));
  return existsSync(shipped) ? relative('', shipped) : design;
}

/** Separates built-in designs from the rest of a list, because a path may contain commas. */
export function splitDesigns(text: string): string[] {
  const items = text.split(',');
  const rest = items.filter((item) => systemKey(item) === undefined);
  if (rest.length > 1 && rest.every(isDesignPath) && !existsSync(rest.join())) return items;
  return isDesignPath(rest.join())
    ? [rest.join(), ...items.filter((item) => !rest.includes(item))]
    : [text];
}

/** Returns the file of `--design` in a command line. */
export function designPathIn(words: readonly string[]): string | undefined {
  const given = words.flatMap((word, i) =>
    words[i - 1] === '--design' ? word : (/^--design=(.*)/s.exec(word)?.[1] ?? []),
  );
  return given.slice(-1).flatMap(splitDesigns).find(isDesignPath);
}
