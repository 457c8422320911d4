import { expect, test } from 'vitest';
import { UsageError } from './errors.ts';
import { withoutNamedSecrets } from './without-secrets.ts';

const BODY = 'MC4CAQAwBQYDK2VwBCIEIA+/a';
const START = '-----BEGIN PRIVATE KEY-----';

test.each([
  [`${START}\n${BODY}\n-----END PRIVATE KEY----- is wrong`, '[hidden] is wrong'],
  [`not ${START}\\n${BODY}; next`, 'not [hidden]; next'],
  [`not LS0tLS1CRUdJTiBQUklW${BODY}`, 'not [hidden]'],
  [`/etc/${'aB+/3'.repeat(8)}abc= is wrong`, '/etc/[hidden] is wrong'],
  [`not ${'a'.repeat(22)}==`, 'not [hidden]'],
  ['not admin:0123456789abcdef, but', 'not [hidden], but'],
  ['at https://me:p@s/s@agent:8443: no', 'at https://[hidden]@agent:8443: no'],
  ['not redis://:pw@10.0.0.4', 'not redis://[hidden]@10.0.0.4'],
])('an error hides the secret in %j', (text, shown) => {
  const { message, stack } = new UsageError('BAD_OPTION', text);
  expect([message, stack?.split('\n')[0]?.endsWith(shown)]).toEqual([shown, true]);
});

test.each([
  'member web@host: 10.0.0.4:7000@17000 has no key user:me@example.org',
  `ed25519:${'a'.repeat(43)} is revoked`,
  `give key=value, not ${'k'.repeat(50)}=value`,
  '/run/secrets/cluster_key cannot be read: write:x',
])('an error keeps %j', (text) => {
  expect(new UsageError('BAD_OPTION', text).message).toBe(text);
});

test.each([
  ['host=db password=a&b;c user=me', 'host=db password=[hidden] user=me'],
  ["PGPASSWORD='a b' psql", 'PGPASSWORD=[hidden] psql'],
  ['{"apiKey": "a\\"b c","up":false}', '{"apiKey": [hidden],"up":false}'],
  ['"{\\"secret\\":\\"a b\\"}"', '"{\\"secret\\":[hidden]}"'],
  ['GET /health?access_token=abc failed', 'GET /health?access_token=[hidden] failed'],
  ['> Authorization: Basic abc\n< 401', '> Authorization: [hidden]\n< 401'],
  ['tool --db-password abc -u me:abc up', 'tool --db-password [hidden] -u [hidden] up'],
  ['Bearer abc or eyJhbGciOiJub25lIn0.e30.x', 'Bearer [hidden] or [hidden]'],
  ['sesame at redis://:pw@db', '[hidden] at redis://[hidden]@db'],
  ['password authentication failed in /srv/app', 'password authentication failed in /srv/app'],
])('the output %j is shown as %j', (text, shown) => {
  expect(withoutNamedSecrets(text, { DB_PASS: 'sesame', PWD: '/srv/app' })).toBe(shown);
});
