/** Commands that control an agent by HTTP, as on another machine. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createCertificate } from '../../../test/systems/live/certificate.ts';
import { OPEN_HTTP } from '../../../test/support/open-http.ts';
import { Program } from '../../../test/support/program.ts';
import { skipWithout } from '../../../test/support/required-tool.ts';

const program = new Program();
const TOKEN = 'r'.repeat(32);

test('--agent with a token and the authority of the certificate', async (context) => {
  skipWithout(context, 'openssl');
  const { certFile, keyFile } = await createCertificate(program.folder);
  const tokenFile = join(program.folder, 'token');
  writeFileSync(tokenFile, `${TOKEN}\n`);
  const flags = ['--http', '0', '--http-cert', certFile, '--http-key', keyFile];
  const env = { HEARSAY_HTTP_TOKENS: `read:${TOKEN}` };
  const { http } = (await program.agent('a', flags, { env })) as unknown as { http: string };
  const members = (...args: string[]) =>
    program.run(['members', '--json', '--agent', http, ...args]);
  const listed = members('--ca', certFile, '--token-file', tokenFile);
  expect(JSON.parse(listed.out)).toMatchObject([{ name: 'a' }]);
  expect(members('--ca', certFile)).toMatchObject({
    code: 1,
    error: expect.stringMatching(/HEARSAY_TOKEN.*--token-file/),
  });
  expect(members()).toMatchObject({ code: 3 });
  expect(members().error).toMatch(
    /self-signed certificate(; .* --use-system-ca)?: pass .* with --ca\n$/,
  );
  const plain = http.replace('https:', 'http:');
  expect(program.run(['info', '--agent', plain]).error).toMatch(/TLS.* https:/);
  const args = ['tags', 'x=1', '--agent', http, '--ca', certFile];
  expect(program.run(args, { env: { HEARSAY_TOKEN: TOKEN } }).error).toMatch(
    /the write role, but the token has the read role/,
  );
  const { http: open } = (await program.agent('b', OPEN_HTTP)) as unknown as { http: string };
  const wrong = program.run(['info', '--agent', open.replace('http:', 'https:')]);
  expect(wrong.error).toMatch(/TLS.* http:\/\/\n$/);
  expect(program.run(['info', '--agent', 'a:1']).error).toMatch(
    /^hearsay: --agent: expected a URL/,
  );
});

test('a command never acts on another agent than the selected one', async () => {
  const a = await program.agent('a', OPEN_HTTP);
  const remote = { HEARSAY_AGENT: a.http! };
  const b = await program.agent('b', ['--on', 'url=echo "[$HEARSAY_AGENT]"'], { env: remote });
  for (const [env, ...flags] of [
    [remote, '--name', 'b'],
    [{ HEARSAY_SOCKET: a.socket }, '--name', 'b'],
    [{ ...remote, HEARSAY_NAME: 'b' }],
    [{}, '--agent', a.http!, '--name', 'b'],
  ] as const) {
    const { code, error } = program.run(['leave', ...flags], { env });
    expect([code, error]).toEqual([2, expect.stringContaining('is "a", not "b": remove --')]);
  }
  expect(program.run(['leave', '--agent', a.http!, '--socket', b.socket]).code).toBe(2);
  const info = (env: NodeJS.ProcessEnv, ...flags: string[]): unknown =>
    JSON.parse(program.run(['info', '--json', ...flags], { env }).out);
  expect(info(remote, '--socket', b.socket)).toMatchObject({ name: 'b' });
  expect(info({ HEARSAY_NAME: 'b' }, '--agent', a.http!)).toMatchObject({ name: 'a' });
  expect(info({ HEARSAY_SOCKET: a.socket }, '--name', 'a')).toMatchObject({ name: 'a' });
  expect(program.run(['query', 'url', '--name', 'b']).out).toContain('[]');
});
