import { expect, test, vi } from 'vitest';
import { SILENT } from '../../core/logger.ts';
import { loadHono } from '../api/load-http.ts';
import type { ApiEnv } from '../api/route.ts';
import { controlServer } from './control-server.ts';
import { memoryClient } from './memory-client.ts';

function createApi() {
  return new (loadHono().Hono)<ApiEnv>().get('/v1/keys', (context) => context.json([]));
}

test('creates the API once, for the first request', async () => {
  const create = vi.fn<typeof createApi>(createApi);
  const client = memoryClient(controlServer(create, SILENT));
  expect(create).toHaveBeenCalledTimes(0);
  expect([await client.keys(), await client.keys()]).toEqual([[], []]);
  expect(create).toHaveBeenCalledTimes(1);
});

test('logs a failure to load the API, and tries again for the next request', async () => {
  const create = vi.fn<typeof createApi>(createApi).mockImplementationOnce(() => {
    throw new Error('EMFILE');
  });
  const error = vi.fn<(text: string) => void>();
  const client = memoryClient(controlServer(create, { ...SILENT, error }));
  await expect(client.keys()).rejects.toMatchObject({ code: 'NO_AGENT' });
  expect(error).toHaveBeenCalledTimes(1);
  expect(await client.keys()).toEqual([]);
});
