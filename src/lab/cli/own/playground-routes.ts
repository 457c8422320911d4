/** What the playground's server adds for a user's file. The page gets recordings, never code. */
import { hash, randomUUID } from 'node:crypto';
import { statSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import type { PageChoice } from '../../own/shown-scenario.ts';
import type { ServedFile } from '../../playground/served-file.ts';
import { fileOf } from '../options/design-path.ts';
import { checkedUrl } from './load-file.ts';
import { supervise } from './supervise.ts';
import type { PageTask } from './worker.ts';

export interface OwnRoutes {
  /** The file's absolute path. */
  readonly file: string;
  /** Handles the paths below `own/`. */
  respond(request: Request): Promise<Response>;
}

export function ownRoutes(task: Omit<PageTask, 'choice'>): OwnRoutes {
  const [path, { scenario, topology }] = [fileOf(task.path), task];
  checkedUrl(path);
  const file = resolve(path);
  const experiment = hash('sha256', JSON.stringify([file, scenario, topology]));
  const serverId = randomUUID();
  const describe = (): ServedFile => ({
    name: basename(path),
    hasScenario: scenario !== undefined,
    experiment,
    revision: `${serverId} ${statSync(path, { throwIfNoEntry: false })?.mtimeMs}`,
  });
  /** One run at a time, so the limit of memory holds. */
  let queue: Promise<string | undefined> = Promise.resolve('');
  const respond = async (request: Request): Promise<Response> => {
    const { pathname, searchParams } = new URL(request.url);
    if (pathname !== '/own/run') return Response.json(describe());
    queue = queue
      .then(async () => {
        const choice = JSON.parse(searchParams.get('choice') ?? '{}') as PageChoice;
        return request.signal.aborted ? '' : (await supervise(path, { ...task, choice })).result;
      })
      .catch((error: Error) => JSON.stringify({ error: error.message }));
    return new Response(await queue, { headers: { 'content-type': 'application/json' } });
  };
  return { file, respond };
}
