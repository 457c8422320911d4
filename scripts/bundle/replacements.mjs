// Keeps track of the source strings that the plugins replace. If one is reworded, the bundle would
// still build, but be slower or break in a user's bundler.

/** Whether each string has been found in any of the bundles, by its description. */
const found = new Map();

export function expected(plugin, source) {
  const key = keyOf(plugin, source);
  found.set(key, found.get(key) ?? false);
}

export function noteFound(plugin, source) {
  found.set(keyOf(plugin, source), true);
}

/**
 * Returns a hook that replaces all matches in a file's code.
 *
 * @param replacement a string, or a function of the match and the file
 */
export function replacer(plugin, source, replacement) {
  expected(plugin, source);
  return (code, file) => {
    const instead = typeof replacement === 'string' ? replacement : (at) => replacement(at, file);
    const changed = code.replaceAll(source, instead);
    if (changed === code) return null;
    noteFound(plugin, source);
    return changed;
  };
}

/** Call it after the last bundle. */
export function checkReplacements() {
  const missing = [...found].filter(([, isFound]) => !isFound).map(([key]) => key);
  if (missing.length === 0) return;
  throw new Error(`update scripts/bundle/plugins.mjs, or the source:\n${missing.join('\n')}`);
}

function keyOf(plugin, source) {
  return `the plugin ${plugin} found no \`${source}\``;
}
