/** Routes for simulated network faults. HTTP clients need the option `allowImpairments`. */
import { z } from 'zod';
import { HearsayError } from '../../core/index.ts';
import { fields } from '../api/fields.ts';
import { route, type ApiContext } from '../api/route.ts';

const impairments = fields({
  loss: z.number().optional(),
  delayMs: z.number().optional(),
  jitterMs: z.number().optional(),
  cut: z.array(z.string()).optional(),
  block: z.array(z.enum(['udp', 'tcp'])).optional(),
  mode: z.enum(['drop', 'reject']).optional(),
  direction: z.enum(['in', 'out', 'both']).optional(),
});

export const impairmentRoutes = [
  route('GET', '/v1/impairments', {
    role: 'read',
    summary: 'Show the simulated network faults',
    answer: impairments,
    handle: ({ agent }) => agent.impairments.settings ?? {},
  }),
  route('PUT', '/v1/impairments', {
    role: 'admin',
    summary: 'Replace all simulated network faults',
    body: impairments,
    answer: impairments,
    handle: ({ agent, body, context }) => {
      checkPermission(context);
      agent.impairments.set(body);
      return agent.impairments.settings ?? {};
    },
  }),
  route('DELETE', '/v1/impairments', {
    role: 'admin',
    summary: 'Clear all simulated network faults',
    answer: impairments,
    handle: ({ agent, context }) => {
      checkPermission(context);
      agent.impairments.set(undefined);
      return {};
    },
  }),
];

/** @throws HearsayError NO_ACCESS */
function checkPermission({ env }: ApiContext): void {
  if (env.caller.mayImpair) return;
  const text = 'simulated network faults are off: start the daemon with --allow-impairments';
  throw new HearsayError('NO_ACCESS', text);
}
