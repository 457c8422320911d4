/** Commands that run inside a test set the exit code of a process that later tests share. */
import { afterEach } from 'vitest';

afterEach(() => {
  process.exitCode = undefined;
});
