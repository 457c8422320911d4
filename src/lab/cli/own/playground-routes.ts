/** What the playground's server adds for a user's file. The page gets recordings, never code. */
import { statSync } from 'node:fs';
import { basename } from 'node:path';
import type { PageChoice } from '../../own/shown-scenario.ts';
import { fileOf } from '../options/design-path.ts';
import { checkedUrl } from './load-file.ts';
import { supervise } from './supervise.ts';
import type { PageTask } from './worker.ts';

/** Returns the handler of the paths below `own/`. */
export function ownRoutes(task: Omit<PageTask, 'choice'>): (request: Request) => Promise<Response> {
  const [path, { scenario }] = [fileOf(task.path), task];
  checkedUrl(path);
  /** One run at a time, so the limit of memory holds. */
  let queue: Promise<string | undefined> = Promise.resolve('');
  return async (request) => {
    const { pathname, searchParams } = new URL(request.url);
    if (pathname !== '/own/run') {
      const savedMs = statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
      return Response.json({ name: basename(path), savedMs, hasScenario: scenario !== undefined });
    }
    queue = queue
      .then(async () => {
        const choice = JSON.parse(searchParams.get('choice') ?? '{}') as PageChoice;
        return request.signal.aborted ? '' : (await supervise(path, { ...task, choice })).result;
      })
      .catch((error: Error) => JSON.stringify({ error: error.message }));
    return new Response(await queue, { headers: { 'content-type': 'application/json' } });
  };
}
