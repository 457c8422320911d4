/** Evaluates a user's file again, together with the files that it imports. */
import * as nodeModule from 'node:module';
import { fileURLToPath } from 'node:url';

const { cache } = nodeModule.createRequire(import.meta.url);

/** Returns a source of URLs under which the file loads afresh. Call it before the first load. */
export function freshUrls(url: string): () => string {
  const foreign = new Set(Object.keys(cache));
  let copies = 0;
  return () => {
    if (copies === 0) registerResolve();
    // CommonJS files are cached by their path.
    for (const path of Object.keys(cache))
      if (!foreign.has(path) && !path.includes('node_modules')) delete cache[path];
    delete cache[fileURLToPath(url)];
    return `${url}?copy=${++copies}`;
  };
}

function registerResolve(): void {
  const { registerHooks } = nodeModule as { registerHooks?: (hooks: object) => void };
  if (registerHooks) return registerHooks({ resolve });
  // Node.js 20 has only `register`, which later releases deprecate.
  const source = `export const resolve = ${String(resolve)}`;
  nodeModule.register(`data:text/javascript,${encodeURIComponent(source)}`);
}

/** Passes the number of a copy on to relative imports. It can't use anything outside itself. */
function resolve(
  specifier: string,
  context: { readonly parentURL?: string },
  next: (specifier: string, context: object) => unknown,
): unknown {
  const [copy = ''] = /\?copy=\d+$/.exec(context.parentURL ?? '') ?? [];
  return next(/^\.[^?#]*$/.test(specifier) ? specifier + copy : specifier, context);
}
