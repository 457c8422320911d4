import { readTextFile } from './text-file.ts';

/** True if an option has the content of a PEM file instead of its path. */
export function isPemText(given: string): boolean {
  return /-----BEGIN |\n/.test(given);
}

/** @throws UsageError BAD_OPTION */
export function readPem(given: string): string {
  const text = isPemText(given) ? given : readTextFile(given);
  return text.replaceAll(/^\s+|[^\S\n]+$/gm, '');
}
