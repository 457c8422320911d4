import type { ListedEntry } from '../../../src/agent/client/messages.ts';
import { client } from '../agent/live-cluster.ts';

export type Entries = ReadonlyMap<string, ListedEntry>;

/** Shows the shared map now and after each change, until `signal` is aborted. */
export async function followMap(
  show: (entries: Entries) => void,
  signal: AbortSignal,
): Promise<void> {
  const entries = new Map<string, ListedEntry>();
  let timer: ReturnType<typeof setTimeout> | undefined;
  const showSoon = (): void => {
    timer ??= setTimeout(() => {
      timer = undefined;
      if (!signal.aborted) show(new Map(entries));
    }, DRAW_MS);
  };
  showSoon(); // Also if the map is empty.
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
