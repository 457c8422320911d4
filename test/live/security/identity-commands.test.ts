import { existsSync, mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { drawPrivateKey } from '../../../src/cluster/identity/key-files.ts';
import { Program } from '../../program.ts';
import { listed } from './certifier.ts';

const program = new Program();
let cwd: string;
const run = (line: string) => program.run(line.split(' '), { cwd });

beforeEach(() => {
  cwd = mkdtempSync(join(program.folder, 'files-'));
  run('identity authority');
});

test('a renewal keeps a key that is on another machine', () => {
  const publicKey = listed(drawPrivateKey());
  run(`identity issue p --public-key ${publicKey}`);
  expect(JSON.parse(run('identity issue p --json').out)).toMatchObject({ publicKey });
  expect(existsSync(join(cwd, 'p.key'))).toBe(false);
  run('identity key p');
  expect(run('identity issue p').error).toMatch(/p.cert is for another key than p.key: move/);
  expect(run('identity show p.cert').out).toContain(publicKey);
});
