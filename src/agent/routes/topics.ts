import { z } from 'zod';
import { HearsayError, UsageError } from '../../core/index.ts';
import { decodeContent } from '../control/control-content.ts';
import { RESUME_HEADERS, sendLog } from '../api/send-events.ts';
import * as answers from '../api/answers.ts';
import { fields, flag, json } from '../api/fields.ts';
import { route } from '../api/route.ts';

export const topicRoutes = [
  route('POST', '/v1/topics/{topic}', {
    role: 'write',
    summary: 'Publish an event: a value, or bytes in base64',
    body: fields({
      value: json.optional(),
      base64: z.base64('expected bytes in base64').optional(),
      key: z.string().optional(),
      trace: z.boolean().optional(),
    }).meta({ oneOf: [{ required: ['value'] }, { required: ['base64'] }] }),
    answer: answers.published,
    handle: async ({ agent, body: { key, trace, ...encoded }, path }) => {
      const value = decodeContent(encoded);
      if (value === undefined || Object.values(encoded).length > 1) {
        const text = 'set `value` or `base64`, not both';
        throw new UsageError('VALUE_UNUSABLE', text);
      }
      return agent.cluster.topic(path.topic).publishConfirmed(value, { key, trace });
    },
  }),
  route('GET', '/v1/topics/{topic}', {
    role: 'read',
    summary: 'Stream events on a topic. With `replay`, stored events come first',
    query: { replay: flag },
    headers: RESUME_HEADERS,
    events: answers.event,
    handle: async ({ agent, context, path, query }) =>
      sendLog(agent, context, {
        key: `topic ${query.replay} ${path.topic}`,
        isPrivate: query.replay,
        open: () => agent.cluster.topic(path.topic).events(query),
      }),
  }),
  route('GET', '/v1/traces', {
    role: 'read',
    summary: 'List the latest traced events, newest first',
    answer: answers.tracedEvents,
    handle: ({ agent }) => agent.cluster.traced(),
  }),
  route('POST', '/v1/traces', {
    role: 'read',
    summary: 'Ask all members how a traced event reached them (by default, the newest)',
    body: fields({
      origin: z.string().optional(),
      nodeId: z.string().optional(),
      seq: z.int().optional(),
    }),
    answer: answers.trace,
    handle: async ({ agent: { cluster }, body }) => {
      const traced = cluster.traced().find((event) => {
        const keys = ['origin', 'nodeId', 'seq'] as const;
        return keys.every((key) => (body[key] ?? event[key]) === event[key]);
      });
      if (traced !== undefined) return cluster.trace(traced);
      throw new HearsayError(
        'NO_SUCH_TRACE',
        'no matching traced event has reached this node recently: publish one with `trace` on',
      );
    },
  }),
];
