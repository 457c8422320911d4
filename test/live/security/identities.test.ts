import { spawnSync } from 'node:child_process';
import { appendFileSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { ReplayGuard } from '../../../src/core/transport/replay-guard.ts';
import * as keyFiles from '../../../src/live/identity/key-files.ts';
import { reloadCertificates, rotateKeys } from '../../../src/entries/hearsay.ts';
import { drawSecret } from '../../../src/entries/net.ts';
import { Agents } from '../../agent/agents.ts';
import { root } from '../../support/ensure-built.ts';
import { Program } from '../../support/program.ts';
import { AUTHORITY, certifier, listed, publicKeyOf } from './certifier.ts';
import { eventually, Nodes } from './nodes.ts';
import { DAY_MS } from './tls-authority.ts';

const [nodes, agents, program] = [new Nodes(), new Agents(), new Program()];
const { drawPrivateKey } = keyFiles;
const certified = certifier(nodes);
const WEB = { publish: ['web.*'], write: ['web/*'], evict: false };

test('a role limits topics, map keys, eviction and rotation', async () => {
  const counters = vi.spyOn(ReplayGuard.prototype, 'startCounterAt');
  const secretFile = nodes.file(drawSecret());
  const a = await nodes.join('a', { ...certified('a'), secretFile });
  const options = { ...certified('b', { role: WEB }), secretFile, seeds: [a.self.address] };
  const { agent, client } = await agents.start({ name: 'b', http: '0', ...options });
  expect(new Set([0, ...counters.mock.calls.flat()]).size).toBe(3); // Keeps nonces unique.
  await client.set('map', 'web/color', 'red');
  await client.publish('web.deploy', { value: 1 });
  await eventually(() => expect(a.map.get('web/color')).toBe('red'));
  for (const [method, path, body] of [
    ['PUT', 'map/db', '1'],
    ['POST', 'topics/db', '{"value":1}'],
    ['POST', 'evict', '{"name":"a"}'],
    ['POST', 'keys/rotate', '{}'],
  ] as const) {
    const headers = { 'content-type': 'application/json' };
    const response = await fetch(`${agent.url}/v1/${path}`, { method, body, headers });
    expect(await response.json()).toMatchObject({ status: 403, code: 'NOT_PERMITTED' });
  }
  const prepare = { step: 'prepare', rotation: '', mustSave: true };
  expect(await agent.cluster.send('a', 'hearsay:rotate', prepare)).toEqual({
    refused: 'the role of b does not allow it',
  });
  expect(await rotateKeys(a)).toMatchObject({ members: 2 });
  const metrics = await (await fetch(`${agent.url}/metrics`)).text();
  expect(metrics).toContain(`{kind="identity"} ${agent.info().identity!.expires! / 1000}`);
});

test('a node does not start with a wrong file, or outside its period of validity', async () => {
  const { identity: good } = certified('a');
  const trusting = (text: string) => ({ ...good, trust: nodes.file(text) });
  for (const [identity, text] of [
    [certified('a', { notAfterMs: Date.now() - 1 }).identity, /has expired/],
    [
      certified('a', { notBeforeMs: Date.now() + DAY_MS }).identity,
      /not valid yet.*valid from 2\d+-/,
    ],
    [certified('b').identity, /for another name/],
    [{ ...good, key: drawPrivateKey() }, /for another key/],
    [{ ...good, key: good.trust }, /is not an Ed25519 private key/],
    [{ ...good, cert: good.trust }, /is not a complete hearsay certificate/],
    [trusting(`members:\n- { name: a, key: ${listed(good.key)}, until: 2020-01-31 }`), /`until`/],
    [trusting(''), /no node is trusted/],
    [trusting('authorities:\n- key: abc'), /:2:8: .*give a public key/],
    [
      trusting(`authorities:\n- key: ${listed(AUTHORITY)}\n  until: 2020-01-31`),
      /`until` in the trust file \(ended at 2020-01-31T00:00:00Z/,
    ],
    [trusting(`members:\n- name: a\n  role: x\n  key: ${listed(good.key)}`), /:3:9: unknown role/],
  ] as const) {
    await expect(nodes.join('a', { identity })).rejects.toThrow(text);
  }
});

test('a seed refuses wrong identities, without harm to its members', async () => {
  const [own, retired, key] = [certified('a'), drawPrivateKey(), drawPrivateKey()];
  const allowed = `members:\n- name: b\n  key: ${listed(key)}\n`;
  appendFileSync(own.identity.trust, `- key: ${listed(retired)}\n  until: 2020-01-31\n${allowed}`);
  const a = await nodes.join('a', own);
  const b = await nodes.join('b', { identity: { key, trust: own.identity.trust } });
  for (const [name, options, text] of [
    ['c', certified('c', {}, drawPrivateKey()), /trusted authority/],
    ['d', certified('d', {}, retired), /past its `until`/],
    ['b', certified('b'), /another key for this name/],
    ['e', {}, /no identity/],
  ] as const) {
    const joining = nodes.join(name, options);
    await expect(joining).rejects.toThrow(text);
    await expect(joining).rejects.toMatchObject({ code: 'IDENTITY_REFUSED' });
  }
  expect(a.members.all().map(({ nodeId }) => nodeId)).toEqual([a.self.nodeId, b.self.nodeId]);
  expect(nodes.log).not.toContain('suspect');
});

test('a member is cut off when its certificate expires, and returns after a reload', async () => {
  const a = await nodes.join('a', { ...certified('a'), preset: 'local' });
  const { identity } = certified('b');
  const b = await nodes.join('b', { identity, preset: 'local' });
  const renew = (forMs: number): void => {
    const changes = { publicKey: publicKeyOf(identity.key), notAfterMs: Date.now() + forMs };
    writeFileSync(identity.cert, readFileSync(certified('b', changes).identity.cert));
    expect(reloadCertificates(b)).toEqual(['identity']);
  };
  expect(reloadCertificates(b)).toEqual([]);
  renew(3000);
  await eventually(() => expect(a.members.size).toBe(1));
  expect(nodes.log).toMatch(/b: .*has expired/);
  renew(DAY_MS);
  void b.map.set('back', true);
  await eventually(() => expect([a.members.size, a.map.get('back')]).toEqual([2, true]));
});

test('members say that a certificate has expired, and its node refuses all writes', async () => {
  const { agent, client, address } = await agents.start({
    name: 'a',
    ...certified('a'),
    preset: 'local',
  });
  const options = { preset: 'local', seeds: [address] } as const;
  await nodes.join('b', { ...certified('b'), ...options });
  const c = await nodes.join('c', {
    ...certified('c', { notAfterMs: Date.now() + 4000 }),
    ...options,
  });
  await eventually(() => expect(agent.cluster.members.get('c')?.status).toBe('dead'));
  await eventually(() =>
    expect(nodes.log).toMatch(/b: member c is cut off: .*has expired.*ended at/),
  );
  const why = (await client.member('c')).why.join('\n');
  expect(why).toContain('Its certificate expired at');
  expect(why).not.toContain('machine');
  expect(() => c.state.set('k', 1)).toThrow(/has expired/);
  expect(() => c.state.delete('k')).toThrow(/has expired/);
  expect(() => c.setTags({ k: 'v' })).toThrow(/has expired/);
});

test('the commands create files for agents, and SIGHUP revokes a key', async () => {
  const cwd = program.folder;
  const run = (line: string) =>
    spawnSync(process.execPath, [join(root, 'dist/cli/main.js'), ...line.split(' ')], {
      cwd,
      encoding: 'utf8',
    });
  run('identity authority');
  run('identity issue a --role admin');
  const key = readFileSync(join(cwd, 'a.key'), 'utf8');
  expect(run('identity issue a --valid 90d').stdout).toMatch(/written +a.cert\n/);
  for (const wrong of ['authority', 'key a', 'issue authority', 'issue a --role x']) {
    expect(run(`identity ${wrong}`).status).toBe(2);
  }
  expect(run('identity show a.key').stdout).toBe(`${listed(key)}\n`);
  expect(statSync(join(cwd, 'a.key')).mode & 0o777).toBe(0o600);
  const trust = join(cwd, 'trust.yaml');
  appendFileSync(trust, `members:\n${run('identity key b').stdout}`);
  writeFileSync(join(cwd, 'a.yaml'), 'identity: { key: a.key, cert: a.cert }');
  const env = { HEARSAY_IDENTITY_TRUST: trust, HEARSAY_SECRET_FILE: nodes.file(drawSecret()) };
  const a = await program.agent('a', ['--config', join(cwd, 'a.yaml')], { env });
  await program.agent('b', ['--identity-key', join(cwd, 'b.key'), '--join', a.address], { env });
  expect(program.run(['info', '--name', 'a']).out).toMatch(
    /rotate keys\nvalidity +until .*89 d left/,
  );
  appendFileSync(trust, `revoked:\n- ${listed(join(cwd, 'b.key'))}`);
  a.child.kill('SIGHUP');
  await eventually(() =>
    expect(JSON.parse(program.run(['members', '--name', 'a', '--json']).out)).toHaveLength(1),
  );
  const rotated = program.run(['keys', 'rotate', '--name', 'a']);
  expect(rotated.out + rotated.error).toContain('removed all other keys on 1 member');
});
