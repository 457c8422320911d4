/** The bundler's plugins must not silently do nothing. */
import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { root } from '../support/ensure-built.ts';

/** Runs a plugin on one module, and then the check at the end of the build. */
function bundle(plugin: string, code: string): string {
  const script = `
    import * as plugins from './scripts/bundle/plugins.mjs';
    import { checkReplacements } from './scripts/bundle/replacements.mjs';
    plugins.${plugin}().transform.handler(${JSON.stringify(code)}, 'module.js');
    checkReplacements();`;
  const options = { cwd: root, encoding: 'utf8' } as const;
  return spawnSync(process.execPath, ['--input-type=module', '-e', script], options).stderr;
}

test.for([
  ['plainRequire', 'const require = createRequire(import.meta.url);', /plain-require found no/],
  ['builtInsWithoutRequire', `require('node:fs');`, /built-ins found no/],
  ['usedPartsOfZod', `import { z } from 'zod';`, /module\.js: write `import \{ z \} from 'zod'`/],
] as const)('%s fails if its source string is reworded', ([plugin, code, message]) => {
  expect(bundle(plugin, code)).toBe('');
  expect(bundle(plugin, code.replace(/require|z /, 'other '))).toMatch(message);
});
