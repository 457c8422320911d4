import { createRequire } from 'node:module';
import type * as Yaml from 'yaml';

/**
 * Loads the YAML parser at its first use, because most nodes do not need its megabyte of heap.
 * The package has a CommonJS form of this module, which bundlers can follow (`scripts/bundle.mjs`).
 */
export function loadYaml(): typeof Yaml {
  return createRequire(import.meta.url)('yaml') as typeof Yaml;
}
