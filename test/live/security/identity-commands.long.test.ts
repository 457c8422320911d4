import {
  appendFileSync,
  existsSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { drawPrivateKey } from '../../../src/live/identity/key-files.ts';
import { Program } from '../../support/program.ts';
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
  expect(run('identity issue p').error).toMatch(/p.cert does not match p.key: move/);
  expect(run('identity show p.cert').out).toContain(publicKey);
});

test('issue warns if rights or key may not be the intended ones', () => {
  const trust = readFileSync(join(cwd, 'trust.yaml'), 'utf8');
  const setRole = (write: string) =>
    writeFileSync(join(cwd, 'trust.yaml'), `${trust}roles: { web: { write: [${write}] } }`);
  setRole('web/*, db/*');
  expect(run('identity issue w --role web').error).toBe('');
  expect(run('identity issue w').error).toBe('');
  expect(run('identity show w.cert').out).toMatch(/db\/\*; any send, query, jobs, rings, adapters/);
  setRole('web/*');
  expect(run('identity issue w').error).toMatch(/match no role in trust.yaml/);
  expect(run('identity issue w --role web').error).toMatch(/earlier certificate stays valid/);
  rmSync(join(cwd, 'w.cert'));
  expect(run('identity issue w').error).toMatch(
    /no previous w.cert, so the role defaults to member/,
  );
  const other = run(`identity issue w --public-key ${listed(drawPrivateKey())}`);
  expect(other).toMatchObject({ code: 0, error: expect.stringMatching(/no longer matches w.key/) });
  writeFileSync(join(cwd, 'w.key'), 'no key');
  expect(run(`identity issue w --public-key ${listed(drawPrivateKey())}`).code).toBe(0);
});

test('a certificate that is not valid now is neither shown as valid nor issued', () => {
  const period = { notBeforeMs: Date.UTC(2200, 0), notAfterMs: Date.UTC(2201, 0) };
  const { cert } = certified('a', period).identity;
  expect(run(`identity show ${cert}`).out).toMatch(/validity +NOT VALID before 2200-01-01T00:00/);
  appendFileSync(join(cwd, 'trust.yaml'), '    until: 2020-01-31\n');
  expect(run('identity issue a').error).toMatch(/would reject this certificate: .*`until`/);
});

test('a message about a wrong file names the option, the file and the remedy', () => {
  run('identity issue d');
  writeFileSync(join(cwd, 'c.der'), Uint8Array.of(0x30, 0x82, 0x01, 0x06, 0xff));
  writeFileSync(join(cwd, 'c.pem'), '-----BEGIN CERTIFICATE-----\n');
  writeFileSync(join(cwd, 'star.yaml'), 'roles: { all: { publish: [*] } }');
  const agent = 'agent --name d --bind 127.0.0.1:0';
  const signed = (key: string, cert: string, trust: string): string =>
    `${agent} --identity-key ${key} --identity-cert ${cert} --identity-trust ${trust}`;
  const tls = (cert: string, key: string): string =>
    `${agent} --tls-cert ${cert} --tls-key ${key} --tls-ca c.pem`;
  for (const [line, text] of [
    [
      `${agent} --tls-cert c.pem`,
      /--tls-key: specify .* private key; --tls-ca: specify .* CA certificate/,
    ],
    [signed('d.key', 'd.cert', 'd.key'), /--identity-trust: d.key is a private key, not a trust/],
    [signed('d.key', 'x', 'trust.yaml'), /--identity-cert: x cannot be read: .*check the path/],
    [signed('d.cert', 'd.key', 'trust.yaml'), /--identity-key: d.cert is a hearsay cert.*swapped/],
    [signed('d.key', '', 'trust.yaml'), /--identity-cert: no certificate is set/],
    [signed('d.key', 'd.cert', 'star.yaml'), /--identity-trust: star.yaml:1:27: .*write "\*"/],
    [tls('c.der', 'd.key'), /--tls-cert: c.der is .*convert it to PEM/],
    [tls('d.key', 'c.pem'), /--tls-cert: d.key is a private key, not a TLS certificate.*swapped/],
    ['identity show trust.yaml', /trust.yaml is neither .*: pass NAME.cert or NAME.key/],
    ['identity issue e --authority x', /--authority: x cannot be read/],
    ['keys rotate --key-file ', /--key-file: the path is empty: specify a file/],
    ['keys rotate --key-file x', /--key-file: x cannot be read/],
  ] as const) {
    expect.soft(run(line)).toMatchObject({ code: 2, error: expect.stringMatching(text) });
  }
});
