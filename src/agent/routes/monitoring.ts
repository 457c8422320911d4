import { z } from 'zod';
import { route } from '../api/route.ts';

const health = z.object({ phase: z.string() });

export const healthRoutes = [
  route({
    method: 'GET',
    path: '/v1/health/live',
    role: 'none',
    summary: 'Answers as long as the process works',
    answer: health,
    handle: ({ agent }) => ({ phase: agent.cluster.phase }),
  }),
  route({
    method: 'GET',
    path: '/v1/health/ready',
    role: 'none',
    summary: 'Status 200 while the node is in its cluster, otherwise 503',
    answer: health,
    handle: ({ agent, context }) => {
      const { phase } = agent.cluster;
      return context.json({ phase }, phase === 'running' ? 200 : 503);
    },
  }),
];
