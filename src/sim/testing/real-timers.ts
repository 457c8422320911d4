/** Finds programs of a world that wait for a real timer, which the time of the world ignores. */

interface NodeProcess {
  getActiveResourcesInfo?(): readonly string[];
  emitWarning?(text: string, options: { readonly code: string }): void;
}

declare const process: NodeProcess | undefined;
const node = typeof process === 'undefined' ? undefined : process;

const TEXT =
  'setTimeout was called while a simulated world ran, whose time it does not follow: use ' +
  '`io.sleep(ms)` in its programs, and `io.external(promise)` for work outside the world';

let hasWarned = false;

/** Number of timers that keep the process alive; 0 outside Node.js. */
export function countRealTimers(): number {
  const resources = node?.getActiveResourcesInfo?.() ?? [];
  return resources.filter((type) => type === 'Timeout').length;
}

export function warnOfRealTimer(): void {
  if (!hasWarned) node?.emitWarning?.(TEXT, { code: 'HEARSAY_REAL_TIMER' });
  hasWarned = true;
}
