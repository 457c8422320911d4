import { once } from 'node:events';
import { PassThrough } from 'node:stream';
import type { Cluster } from '../../cluster/cluster.ts';
import type { RotateKeysOptions } from '../../cluster/key-rotation.ts';
import type { RotationNotice } from '../client/messages.ts';
import { rotateKeys } from '../../live/keys/rotate-keys.ts';
import type { HearsayError } from '../../core/index.ts';
import type { ApiContext } from '../api/route.ts';
import { sendEvents } from '../api/send-events.ts';

/**
 * Rotates the keys and responds with the progress. An error before the first step has an HTTP
 * status. The rotation goes on if the client disconnects.
 */
export async function sendRotation(
  context: ApiContext,
  cluster: Cluster,
  options: RotateKeysOptions,
): Promise<Response> {
  const notices = new PassThrough({ objectMode: true });
  const send = (notice: RotationNotice): void => void notices.write(notice);
  const rotation = rotateKeys(cluster, {
    ...options,
    onProgress: (progress) => send({ type: 'progress', ...progress }),
  });
  await Promise.race([rotation, once(notices, 'readable')]);
  void rotation
    .then((result) => send({ type: 'rotated', ...result }))
    .catch(({ code, message }: HearsayError) => send({ type: 'stopped', code, message }))
    .finally(() => notices.end());
  return sendEvents(context, { return: () => {} }, notices);
}
