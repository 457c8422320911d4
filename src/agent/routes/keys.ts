/** Routes for the keys that encrypt the traffic between the nodes. */
import { once } from 'node:events';
import { PassThrough } from 'node:stream';
import { z } from 'zod';
import type { KeyChanged, RotationNotice } from '../client/messages.ts';
import * as answers from '../api/answers.ts';
import { fields } from '../api/fields.ts';
import { route, type ApiContext } from '../api/route.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { RotateKeysOptions } from '../../cluster/key-rotation.ts';
import { rotateKeys } from '../../live/keys/rotate-keys.ts';
import type { HearsayError } from '../../core/index.ts';
import { sendEvents } from '../api/send-events.ts';
import { checkRemoval, checkUse } from './key-check.ts';

const fingerprint = fields({ fingerprint: z.string() });
const change = fields({ fingerprint: z.string(), force: z.boolean().optional() });

export const keyRoutes = [
  route('GET', '/v1/keys', {
    role: 'admin',
    summary: 'List key fingerprints',
    answer: answers.listedKeys,
    handle: ({ agent }) => agent.keys.list(),
  }),
  route('POST', '/v1/keys', {
    role: 'admin',
    summary: 'Add a key for decryption',
    body: fields({ secret: z.string() }),
    answer: fingerprint,
    handle: ({ agent, body }) => ({ fingerprint: agent.keys.add(body.secret) }),
  }),
  route('POST', '/v1/keys/use', {
    role: 'admin',
    summary: 'Encrypt with this key. All members must have it, unless `force` is set',
    body: change,
    answer: answers.keyChanged,
    handle: async ({ agent, body: { fingerprint, force } }): Promise<KeyChanged> => {
      const unconfirmed = force ? [] : await checkUse(agent, fingerprint);
      agent.keys.use(fingerprint);
      return { unconfirmed };
    },
  }),
  route('POST', '/v1/keys/remove', {
    role: 'admin',
    summary: 'Remove a key. No member may be encrypting with it, unless `force` is set',
    body: change,
    answer: answers.keyChanged,
    handle: async ({ agent, body: { fingerprint, force } }): Promise<KeyChanged> => {
      const unconfirmed = force ? [] : await checkRemoval(agent, fingerprint);
      agent.keys.remove(fingerprint);
      return { unconfirmed };
    },
  }),
  route('POST', '/v1/keys/rotate', {
    role: 'admin',
    summary: 'Rotate the key on all members, and stream the progress',
    body: fields({
      secret: z.string().optional(),
      force: z.boolean().optional(),
      timeoutMs: z.number().optional(),
    }),
    events: answers.rotationNotice,
    handle: async ({ agent, body, context }) => sendRotation(context, agent.cluster, body),
  }),
];

/**
 * Rotates the keys and responds with the progress. An error before the first step has an HTTP
 * status. The rotation goes on if the client disconnects.
 */
async function sendRotation(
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
