import { execFileSync } from 'node:child_process';
import { chmodSync, readdirSync } from 'node:fs';
import module from 'node:module';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../test/support/temporary-folder.ts';

const PROGRAM = join(import.meta.dirname, '../../dist/cli/main.js');

test.skipIf(!('enableCompileCache' in module) || process.platform === 'win32').for([
  ['private', 0o755, {}, ['hearsay']],
  ['writable by others', 0o777, {}, []],
  ['turned off', 0o755, { NODE_DISABLE_COMPILE_CACHE: '1' }, []],
] as const)('the compile cache, if it is %s', ([, mode, variables, expected]) => {
  const folder = temporaryFolder();
  chmodSync(folder, mode);
  const env = { XDG_CACHE_HOME: folder, ...variables };
  execFileSync(process.execPath, [PROGRAM, '--version'], { env });
  expect(readdirSync(folder)).toEqual(expected);
});
