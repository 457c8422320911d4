import { appendFileSync, existsSync, mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { drawPrivateKey } from '../../../src/cluster/identity/key-files.ts';
import { Program } from '../../program.ts';
import { certifier, listed } from './certifier.ts';
import { Nodes } from './nodes.ts';

const program = new Program();
const certified = certifier(new Nodes());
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

test('a certificate that is not valid now is neither shown as valid nor issued', () => {
  const period = { notBeforeMs: Date.UTC(2200, 0), notAfterMs: Date.UTC(2201, 0) };
  const { cert } = certified('a', period).identity;
  expect(run(`identity show ${cert}`).out).toMatch(/validity +NOT VALID before 2200-01-01T00:00/);
  appendFileSync(join(cwd, 'trust.yaml'), '    until: 2020-01-31\n');
  expect(run('identity issue a').error).toMatch(/would refuse it: .*`until`/);
});
