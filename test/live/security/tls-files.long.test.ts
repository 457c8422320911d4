import { execSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test, vi } from 'vitest';
import { reloadCertificates } from '../../../src/entries/hearsay.ts';
import { root } from '../../support/ensure-built.ts';
import { skipWithout } from '../../support/required-tool.ts';
import { withCode } from '../../support/with-code.ts';
import { Nodes } from './nodes.ts';
import { TlsAuthority } from './tls-authority.ts';
import { trialHandshake } from '../../../src/live/net/trial-handshake.ts';

const nodes = new Nodes();
let authority: TlsAuthority;

beforeEach((context) => {
  skipWithout(context, 'openssl');
  authority ??= new TlsAuthority(nodes.folder);
});

test('start and reload refuse a certificate that the own authority refuses', async () => {
  const valid = authority.issue();
  const tls = { cert: nodes.file(valid.cert), key: nodes.file(valid.key), ca: valid.ca };
  const a = await nodes.join('a', { tls, transport: 'tcp' });
  const chained = new TlsAuthority(nodes.folder, authority).issue();
  for (const [{ cert, key }, text] of [
    [new TlsAuthority(nodes.folder).issue(), /OpenSSL rejects .* supply its root CA/],
    [{ ...chained, cert: new X509Certificate(chained.cert).toString() }, /append intermediates/],
    [new TlsAuthority(nodes.folder, authority, [-3, -1]).issue(), /authority "CN=.*" expired on/],
    [authority.issue(-1, 1, 'serverAuth'), /INVALID_PURPOSE/],
    [authority.issue(-1, 1, 'clientAuth'), /INVALID_PURPOSE/],
  ] as const) {
    writeFileSync(tls.cert, cert);
    writeFileSync(tls.key, key);
    expect(() => reloadCertificates(a)).toThrow(withCode('BAD_OPTION', text));
    await expect(nodes.join('b', { tls })).rejects.toMatchObject({ code: 'BAD_OPTION' });
  }
  expect((await nodes.join('b', { tls: valid, transport: 'tcp' })).members.size).toBe(2);
});

test('a reload refuses the unchanged certificate after its end', async () => {
  const a = await nodes.join('a', { tls: authority.issue(-1, 1) });
  vi.setSystemTime(Date.now() + 2 * 86_400_000);
  try {
    expect(() => reloadCertificates(a)).toThrow(withCode('BAD_OPTION', 'certificate expired'));
  } finally {
    vi.useRealTimers();
  }
  expect(reloadCertificates(a)).toEqual([]);
});

test('intermediates work beside the certificate, and beside the authority', async () => {
  const issuer = new TlsAuthority(nodes.folder, new TlsAuthority(nodes.folder, authority));
  const { cert, key, ca } = issuer.issue();
  const own = new X509Certificate(cert).toString();
  const all = ca + cert.replace(own, '');
  await nodes.join('a', { tls: { cert, key, ca: all } });
  await nodes.join('b', { tls: { cert, key, ca } });
  expect((await nodes.join('c', { tls: { cert: own, key, ca: all } })).members.size).toBe(3);
});

test('the recipe of the manual works, and so does one self-signed certificate', async () => {
  const manual = readFileSync(join(root, 'docs/guide/security.md'), 'utf8');
  execSync(/```sh\n(openssl .*?)```/s.exec(manual)![1]!, { cwd: nodes.folder, stdio: 'pipe' });
  const file = (name: string): string => join(nodes.folder, `${name}.pem`);
  for (const [cert, key] of [
    ['node', 'node-key'],
    ['ca', 'ca-key'],
  ] as const) {
    const tls = { cert: file(cert), key: file(key), ca: file('ca') };
    await nodes.join(`${cert}-1`, { tls });
    await nodes.join(`${cert}-2`, { tls });
  }
});

test.each([
  [',pathlen:0', 'path length constraint exceeded'],
  ['\n1.2.3.4=critical,ASN1:NULL', 'unhandled critical extension'],
  ['\nnameConstraints=critical,permitted;dirName:n\n[n]\nCN=x', 'permitted subtree violation'],
])('OpenSSL names the fault of a chain with the limit %j', async (limits, reason) => {
  const limited = new TlsAuthority(nodes.folder, undefined, undefined, limits);
  const { cert, key, ca: root } = new TlsAuthority(nodes.folder, limited).issue();
  const valid = authority.issue();
  const [bad, good] = [
    { cert, key, ca: root + valid.ca },
    { ...valid, ca: root + valid.ca },
  ];
  await expect(nodes.join('a', { tls: bad })).rejects.toThrow(withCode('BAD_OPTION', reason));
  // A node with such a chain can't start, so its own check is skipped.
  const trial = vi.spyOn(trialHandshake, 'faultOf').mockReturnValueOnce(undefined);
  await nodes.join('a', { tls: bad });
  trial.mockRestore();
  await expect(nodes.join('b', { tls: good })).rejects.toThrow(withCode('STREAM_BLOCKED', reason));
  expect(nodes.log).not.toContain('does not use TLS');
});
