/**
 * Resolves host names again while a node runs, and reports changed addresses.
 *
 * Names are resolved one after another, because each pending lookup blocks a thread of the process.
 * A name that fails keeps its addresses. Intervals vary by 25 %, so that nodes that start together
 * do not query DNS together. Each failure doubles the interval, up to 16 times its length.
 */
import type { Address } from '../../core/index.ts';
import type { Seeds } from './seeds.ts';

const DOUBLINGS_MAX = 4;

export interface NameWatchOptions {
  readonly seeds: Seeds;
  /** Returns the names to resolve, as the user wrote them. */
  readonly names: () => readonly string[];
  /** Called with all addresses when they have changed. Never called with an empty list. */
  readonly onChange: (addresses: readonly Address[]) => void;
  readonly intervalMs: number;
  /** Stops when this returns true. */
  readonly isOver: () => boolean;
}

export function watchNames(options: NameWatchOptions): void {
  const { onChange, intervalMs, isOver, seeds, names } = options;
  let reportedKey = keyOf(seeds.lastKnown(names()));
  let failures = 0;
  const schedule = (): void => {
    const waitMs = intervalMs * 2 ** Math.min(failures, DOUBLINGS_MAX);
    setTimeout(() => void resolveNames(), waitMs * (0.75 + Math.random() / 2)).unref();
  };
  const resolveNames = async (): Promise<void> => {
    const texts = names();
    let failed = false;
    for (const text of texts) {
      if (isOver()) return;
      const { why } = await seeds.resolveOne(text);
      if (why !== undefined) failed = true;
    }
    if (isOver()) return;
    failures = failed ? failures + 1 : 0;
    const addresses = seeds.lastKnown(texts);
    const key = keyOf(addresses);
    if (addresses.length > 0 && key !== reportedKey) {
      reportedKey = key;
      onChange(addresses);
    }
    schedule();
  };
  schedule();
}

function keyOf(addresses: readonly Address[]): string {
  return [...addresses].sort().join(' ');
}
