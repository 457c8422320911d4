import { setTimeout as sleep } from 'node:timers/promises';

/** Makes the requests of the dashboard's overview until `signal` is aborted. */
export async function openDashboard(url: string, signal: AbortSignal): Promise<void> {
  const poll = async ([path, intervalMs]: [string, number]): Promise<void> => {
    for (;;) {
      const response = await fetch(new URL(path, url), { signal });
      if (!response.ok) throw new Error(`${path}: ${response.status} ${await response.text()}`);
      await response.body!.pipeTo(new WritableStream());
      await sleep(intervalMs, undefined, { signal });
    }
  };
  await Promise.all(Object.entries(INTERVALS_MS).map(poll)).catch((error: unknown) => {
    if (!signal.aborted) throw error;
  });
}

/** At least as often as `web/dashboard` asks. The event stream stays open. */
const INTERVALS_MS = {
  '/v1/events': 1000,
  '/v1/status': 1000,
  '/v1/locks': 3000,
  '/v1/info': 5000,
  '/v1/history': 5000,
  '/v1/members?all=true': 5000,
};
