import { createRequire } from 'node:module';
import type * as Package from 'string-width';

/**
 * Loads string-width, which is an ES module. Not every host can `require` one, so the package
 * replaces this file with a CommonJS form (`scripts/bundle.mjs`).
 */
export function loadStringWidth(): (text: string) => number {
  return (createRequire(import.meta.url)('string-width') as typeof Package).default;
}
