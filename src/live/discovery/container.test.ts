import tty from 'node:tty';
import { expect, onTestFinished, test, vi } from 'vitest';
import { isUnattended } from './container.ts';

test.for([
  [{}, undefined, true],
  [{ NODE_ENV: 'production', CI: 'false' }, undefined, true],
  [{ NODE_ENV: 'production', CI: 'true' }, undefined, true],
  [{ NODE_ENV: 'production' }, 1, true],
  [{ NODE_ENV: 'development' }, 1, false],
  [{}, 0, false],
  [{}, 2, false],
  [{ CI: 'true' }, undefined, false],
  [{ CI: 'woodpecker' }, undefined, false],
  [{ NODE_ENV: 'test' }, undefined, false],
] as const)('with %j and a terminal at descriptor %s, unattended is %s', ([env, terminal, is]) => {
  const isatty = vi.spyOn(tty, 'isatty').mockImplementation((fd) => fd === terminal);
  onTestFinished(() => isatty.mockRestore());
  expect(isUnattended(env)).toBe(is);
});
