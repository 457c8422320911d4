/** The command `keygen` of the compiled program. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Program } from '../../../test/support/program.ts';

const program = new Program();
const { folder } = program;
const run = program.run.bind(program);

test('keygen prints 32 bytes in base64, and the agent accepts no other secret', () => {
  const { code, out } = run(['keygen']);
  expect(code).toBe(0);
  expect(Buffer.from(out.trim(), 'base64')).toHaveLength(32);
  expect(out).toMatch(/^[A-Za-z0-9+/]{43}=\n$/);
  expect(JSON.parse(run(['keygen', '--json']).out)).toMatchObject({
    secret: expect.stringMatching(/=$/) as string,
    fingerprint: expect.stringMatching(/^[0-9a-f]{8}$/) as string,
  });
  const short = Buffer.alloc(16).toString('base64');
  for (const secret of ['password', short, `${out.trim()}=`]) {
    const refused = run(['agent', '--secret', secret, '--bind', '127.0.0.1:0']);
    expect(refused.code).toBe(2);
    expect(refused.error).toMatch(/^hearsay: --secret: .*hearsay keygen/);
    expect(refused.error).not.toContain(secret);
  }
  const file = join(folder, 'empty');
  writeFileSync(file, '\n');
  expect(run(['agent', '--secret-file', file])).toMatchObject({ code: 2 });
  expect(run(['agent', '--secret-file', join(folder, 'none')]).error).toMatch(/none/);
});
