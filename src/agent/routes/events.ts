import { listedMembers } from './membership.ts';
import * as answers from '../api/answers.ts';
import { flag } from '../api/fields.ts';
import { sendFrames } from '../api/send-events.ts';
import { route } from '../api/route.ts';

export const eventRoutes = [
  route('GET', '/v1/events', {
    role: 'read',
    summary: 'Stream a snapshot, then every event. Resumes from Last-Event-ID',
    query: { data: flag },
    headers: { 'Last-Event-ID': 'ID of the last event that the client received' },
    events: answers.event,
    handle: ({ agent, context, query }) => {
      const stopped = new AbortController();
      const frames = agent.events.read({
        hasData: query.data,
        lastId: context.req.header('last-event-id'),
        takeSnapshot: (missed) => ({
          type: 'snapshot',
          info: agent.info(),
          members: listedMembers(agent, true),
          missed,
        }),
        signal: stopped.signal,
      });
      return sendFrames(context, frames, () => stopped.abort());
    },
  }),
];
