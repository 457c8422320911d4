import { appendFileSync, writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { withCode } from '../../support/with-code.ts';
import { drawPrivateKey } from '../../../src/live/identity/key-files.ts';
import { reloadCertificates } from '../../../src/entries/hearsay.ts';
import { AUTHORITY, certifier, listed } from './certifier.ts';
import { eventually, Nodes } from './nodes.ts';

const nodes = new Nodes();
const certified = certifier(nodes);

test('a revoked authority locks out all that it certified', async () => {
  const [own, other] = [certified('a'), drawPrivateKey()];
  appendFileSync(own.identity.trust, `- key: ${listed(other)}\n`);
  const a = await nodes.join('a', own);
  const b = await nodes.join('b', certified('b', {}, other));
  await b.map.set('k', 1, { replicas: 1 });
  appendFileSync(own.identity.trust, `revoked:\n- ${listed(other)}\n`);
  reloadCertificates(a);
  expect([a.members.size, a.map.size]).toEqual([1, 0]);
  await expect(nodes.join('c', certified('c', {}, other))).rejects.toThrow(
    withCode('IDENTITY_REFUSED', 'revoked'),
  );
  appendFileSync(own.identity.trust, `- ${listed(AUTHORITY)}\n`);
  expect(() => reloadCertificates(a)).toThrow(withCode('BAD_IDENTITY', 'revoked'));
});

test.each([
  ['tcp', 'tcp'],
  ['tcp', 'udp'],
  ['udp', 'tcp'],
] as const)(
  'a seed over %s refuses a node over %s without a timeout',
  async (atSeed, transport) => {
    const [own, other] = [certified('a'), drawPrivateKey()];
    const allowed = `members:\n- name: b\n  key: ${listed(drawPrivateKey())}\n`;
    appendFileSync(own.identity.trust, `- key: ${listed(other)}\n${allowed}`);
    const a = await nodes.join('a', { ...own, transport: atSeed });
    const seeds = [a.self.address.replace('tcp://', '')];
    const trust = nodes.file(`authorities:\n- key: ${listed(other)}`);
    for (const [name, options, text] of [
      ['b', certified('b'), /a different key for this name/],
      ['c', {}, /no identity/],
      [
        'd',
        { identity: { ...certified('d', {}, other).identity, trust } },
        /rejected by this node/,
      ],
    ] as const) {
      const joining = nodes.join(name, { ...options, transport, seeds });
      await expect(joining).rejects.toThrow(withCode('IDENTITY_REFUSED', text));
    }
  },
);

test.each(['role:', 'role: ""', 'until:', 'until: " "'])(
  'an empty `%s` is refused',
  async (line) => {
    const key = drawPrivateKey();
    const trust = nodes.file(`members:\n- name: a\n  key: ${listed(key)}\n  ${line}\n`);
    await expect(nodes.join('a', { identity: { key, trust } })).rejects.toThrow(
      withCode('BAD_OPTION', /:4:\d+: members\.0\.(role|until): .*leave it out/),
    );
  },
);

test('a reload names what it removes, and does not blame a member for passing it on', async () => {
  const keys = { a: drawPrivateKey(), b: drawPrivateKey(), c: drawPrivateKey() };
  const lines = Object.entries(keys).map(
    ([name, key]) => `- { name: ${name}, key: ${listed(key)} }`,
  );
  const text = ['members:', ...lines].join('\n');
  const trust = nodes.file(text);
  const join = async (name: keyof typeof keys) =>
    nodes.join(name, { identity: { key: keys[name], trust } });
  const [a, b, c] = [await join('a'), await join('b'), await join('c')];
  for (const key of ['x', 'y']) await c.map.set(key, 1, { replicas: 2 });
  writeFileSync(trust, text.replace('name: c', 'name: typo'));
  reloadCertificates(a);
  expect(nodes.log).toContain('a: no longer trusted: c; removed along with 2 map entries: if that');
  const passedOn = `a: rejected input from ${b.self.address}: it forwarded another member's data`;
  await eventually(() => expect(nodes.log).toContain(passedOn));
  expect(nodes.log).not.toContain(`${b.self.address}: the key`);
});

test('the trust can be a text, which errors do not repeat', async () => {
  const key = drawPrivateKey();
  const line = `members: [{ name: a, key: ${listed(key)} }]`;
  for (const trust of [line, `${line}\nrevoked: []`]) {
    await (await nodes.join('a', { identity: { key, trust } })).leave();
  }
  await expect(
    nodes.join('a', { identity: { key, trust: `${line}\nrevoked: [x]` } }),
  ).rejects.toThrow(withCode('BAD_OPTION', 'identity.trust: the text:2:11: revoked.0: '));
});
