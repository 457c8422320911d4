/** Evaluates a user's file again, together with the files that it imports. */
import * as nodeModule from 'node:module';
import type { ResolveHookSync } from 'node:module';
import { fileURLToPath } from 'node:url';

const { cache } = nodeModule.createRequire(import.meta.url);

/** Returns a source of URLs under which the file loads afresh. Call it before the first load. */
export function freshUrls(url: string): () => string {
  const foreign = new Set(Object.keys(cache));
  let copies = 0;
  return () => {
    if (copies === 0) nodeModule.registerHooks({ resolve });
    // CommonJS files are cached by their path.
    for (const path of Object.keys(cache))
      if (!foreign.has(path) && !path.includes('node_modules')) delete cache[path];
    delete cache[fileURLToPath(url)];
    return `${url}?copy=${++copies}`;
  };
}

/** Passes the number of a copy on to relative imports. */
const resolve: ResolveHookSync = (specifier, context, next) => {
  const [copy = ''] = /\?copy=\d+$/.exec(context.parentURL ?? '') ?? [];
  return next(/^\.[^?#]*$/.test(specifier) ? specifier + copy : specifier, context);
};
