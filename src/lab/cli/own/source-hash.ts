/** Identifies a user's file by its source, and that of everything it imports. */
import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import * as nodeModule from 'node:module';

/**
 * Follows the imports of the module at `url`. Call it before the module loads.
 *
 * @returns a function that hashes what has been imported so far. The folder doesn't matter, so
 *   copies on other machines have the same hash.
 */
export function watchSources(url: string): () => string {
  const contents = new Map<string, string>();
  const contentOf = (file: string): string => {
    if (!contents.has(file)) contents.set(file, hash('sha256', readFileSync(new URL(file))));
    return contents.get(file)!;
  };
  const imports = new Set([contentOf(url)]);
  nodeModule.registerHooks({
    resolve(specifier, context, next) {
      const resolved = next(specifier, context);
      const parent = contents.get(withoutQuery(context.parentURL ?? ''));
      if (parent !== undefined && resolved.url.startsWith('file:'))
        imports.add(`${parent} ${specifier} ${contentOf(withoutQuery(resolved.url))}`);
      return resolved;
    },
  });
  return () => hash('sha256', [...imports].toSorted().join('\n'));
}

function withoutQuery(url: string): string {
  return url.replace(/[?#].*/, '');
}
