import { afterEach, expect, test, vi } from 'vitest';
import { Program } from '../../../test/support/program.ts';

const program = new Program();
afterEach(() => void vi.restoreAllMocks());

test('the error that ends an agent is a JSON line, too', () => {
  const flags = ['--bind', '127.0.0.1:0', '--join', '127.0.0.1:1', '--join-timeout', '1'];
  const { code, error } = program.run([
    'agent',
    ...flags,
    '--log-format',
    'json',
    '--log',
    'silent',
  ]);
  expect(code).toBe(7);
  expect(JSON.parse(error)).toMatchObject({
    level: 'error',
    message: expect.stringContaining('--retry'),
    code: 'JOIN_TIMEOUT',
  });
});
