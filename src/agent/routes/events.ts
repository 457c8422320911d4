import { listedMembers } from './membership.ts';
import * as answers from '../api/answers.ts';
import { flag } from '../api/fields.ts';
import { RESUME_HEADERS, sendLog } from '../api/send-events.ts';
import { route } from '../api/route.ts';
import type { AgentEvent } from '../client/messages.ts';

export const eventRoutes = [
  route('GET', '/v1/events', {
    role: 'read',
    summary: 'Stream a snapshot, then every event. Resumes from Last-Event-ID',
    query: { data: flag },
    headers: RESUME_HEADERS,
    events: answers.event,
    handle: async ({ agent, context, query }) =>
      sendLog(agent, context, {
        key: `events ${query.data}`,
        open: () => agent.cluster.events(),
        includes: ({ type }) => query.data || (type !== 'state-changed' && type !== 'map-changed'),
        snapshot: {
          bytes: () => agent.cluster.members.size * MEMBER_BYTES,
          take: (missed): AgentEvent[] => [
            { type: 'snapshot', info: agent.info(), members: listedMembers(agent, true), missed },
          ],
        },
      }),
  }),
];

/** With a few tags, as an object and as text. */
const MEMBER_BYTES = 1000;
