/** Routes for the keys that encrypt the traffic between the nodes. */
import { z } from 'zod';
import type { KeyChanged } from '../client/messages.ts';
import * as answers from '../api/answers.ts';
import { fields } from '../api/fields.ts';
import { checkRemoval, checkUse } from './key-check.ts';
import { route, type ApiContext } from '../api/route.ts';
import { sendRotation } from './send-rotation.ts';

const fingerprint = fields({ fingerprint: z.string() });
const change = fields({ fingerprint: z.string(), force: z.boolean().optional() });

export const keyRoutes = [
  route({
    method: 'GET',
    path: '/v1/keys',
    role: 'admin',
    summary: 'List the fingerprints of the keys',
    answer: answers.listedKeys,
    handle: ({ agent }) => agent.keys.list(),
  }),
  route({
    method: 'POST',
    path: '/v1/keys',
    role: 'admin',
    summary: 'Add a key for decryption',
    body: fields({ secret: z.string() }),
    answer: fingerprint,
    handle: ({ agent, body }) => ({ fingerprint: agent.keys.add(body.secret) }),
  }),
  route({
    method: 'POST',
    path: '/v1/keys/use',
    role: 'admin',
    summary: 'Encrypt with this key, if all members have it or with `force`',
    body: change,
    answer: answers.keyChanged,
    handle: async ({ agent, body: { fingerprint, force }, context }): Promise<KeyChanged> => {
      const unconfirmed = isForced(context, force) ? [] : await checkUse(agent, fingerprint);
      agent.keys.use(fingerprint);
      return { unconfirmed };
    },
  }),
  route({
    method: 'POST',
    path: '/v1/keys/remove',
    role: 'admin',
    summary: 'Remove a key, if no member encrypts with it or with `force`',
    body: change,
    answer: answers.keyChanged,
    handle: async ({ agent, body: { fingerprint, force }, context }): Promise<KeyChanged> => {
      const unconfirmed = isForced(context, force) ? [] : await checkRemoval(agent, fingerprint);
      agent.keys.remove(fingerprint);
      return { unconfirmed };
    },
  }),
  route({
    method: 'POST',
    path: '/v1/keys/rotate',
    role: 'admin',
    summary: 'Replace the key on all members, and receive the progress',
    body: fields({
      secret: z.string().optional(),
      force: z.boolean().optional(),
      timeoutMs: z.number().optional(),
    }),
    events: answers.rotationNotice,
    handle: async ({ agent, body, context }) => sendRotation(context, agent.cluster, body),
  }),
];

/** Clients of version 0.1.0 check the members themselves, and use the control socket. */
function isForced({ env }: ApiContext, force = env.caller.isLocal): boolean {
  return force;
}
