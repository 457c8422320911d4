import type { ListedEntry } from '../../../src/agent/client/messages.ts';
import { clientWith } from '../agent/live-cluster.ts';
import { compare } from '../natural-order.ts';

/** Sorted by key. */
export type Entries = readonly ListedEntry[];

/** Shows the shared map now and after each change, until `signal` is aborted. */
export async function followMap(
  show: (entries: Entries) => void,
  signal: AbortSignal,
): Promise<void> {
  let entries = new Map<string, ListedEntry>();
  let timer: ReturnType<typeof setTimeout> | undefined;
  const showSoon = (): void => {
    timer ??= setTimeout(() => {
      timer = undefined;
      // Keeping the order makes the next sort fast.
      entries = new Map([...entries].sort(([a], [b]) => compare(a, b)));
      if (!signal.aborted) show([...entries.values()]);
    }, DRAW_MS);
  };
  const client = clientWith(showSoon); // An empty map has no changes.
  for await (const change of client.watch('map', '', signal)) {
    if (change.type === 'overflow') return followMap(show, signal);
    const { key, value, base64 } = change;
    if (value === undefined && base64 === undefined) entries.delete(key);
    else entries.set(key, { key, value, base64 });
    showSoon();
  }
}

/** Collects many changes into one drawing. */
const DRAW_MS = 100;
