import { z } from 'zod';
import * as answers from '../api/answers.ts';
import { fields } from '../api/fields.ts';
import { route } from '../api/route.ts';
import { sendEvents } from '../api/send-events.ts';
import { reportLocks } from '../locks/report-locks.ts';

export const lockRoutes = [
  route('GET', '/v1/locks', {
    role: 'read',
    summary: 'List lock holders and waiters, or what is blocking all locks',
    answer: answers.lockReport,
    handle: async ({ agent }) => reportLocks(agent.cluster),
  }),
  route('POST', '/v1/locks/{name}', {
    role: 'write',
    summary: 'Wait for a lock, and hold it while the stream is open',
    body: fields({
      ifAvailable: z.boolean().optional().describe('If true, returns `busy` instead of waiting'),
      timeoutMs: z.number().optional().describe('Maximum time to wait'),
      renews: z
        .boolean()
        .optional()
        .describe('If true, the lock expires unless the client renews it'),
    }),
    events: answers.lockNotice,
    handle: async ({ agent, body, context, path }) => {
      const call = await agent.locks.open(path.name, body);
      return sendEvents(context, { return: () => call.close() }, call.notices());
    },
  }),
  route('PUT', '/v1/leases/{lease}', {
    role: 'write',
    summary: 'Renew a lease and return its remaining time',
    isVital: true,
    answer: z.object({ validForMs: z.int().describe('Measured from when this request was sent') }),
    handle: ({ agent, path }) => ({ validForMs: agent.locks.renew(path.lease) }),
  }),
  route('DELETE', '/v1/leases/{lease}', {
    role: 'write',
    summary: 'Release a lock immediately',
    isVital: true,
    answer: z.object({ released: z.boolean().describe('False if the lease had already ended') }),
    handle: async ({ agent, path }) => ({ released: await agent.locks.release(path.lease) }),
  }),
];
