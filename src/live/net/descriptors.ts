import { closeSync, openSync } from 'node:fs';
import { devNull } from 'node:os';
import { codeOf } from './error-code.ts';
import type { Timers } from './timers.ts';

/** Half of the time that a joining node waits by default. */
const CHECK_INTERVAL_MS = 5_000;

/** True if the process or the machine has too many open files. */
export function lacksDescriptors(code: string): boolean {
  return code === 'EMFILE' || code === 'ENFILE';
}

/**
 * Calls `onLack` at intervals while no descriptor is free. Node.js then closes each incoming
 * connection without an error, so a node that dials nobody would not notice it.
 */
export function watchDescriptors(timers: Pick<Timers, 'after'>, onLack: () => void): void {
  timers.after(CHECK_INTERVAL_MS, () => {
    watchDescriptors(timers, onLack);
    try {
      closeSync(openSync(devNull, 'r'));
    } catch (error) {
      if (lacksDescriptors(codeOf(error))) onLack();
    }
  });
}
