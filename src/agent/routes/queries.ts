import { z } from 'zod';
import type { Answer, Answers } from '../../features/queries/api/answers.ts';
import type { QueryNotice } from '../client/messages.ts';
import { encodeContent } from '../control/control-content.ts';
import { sendEvents } from '../api/send-events.ts';
import * as answers from '../api/answers.ts';
import { fields, json, tags } from '../api/fields.ts';
import { route } from '../api/route.ts';
import { HearsayError } from '../../core/index.ts';
import { KEYS_QUERY } from '../../core/transport/keyring.ts';

export const queryRoutes = [
  route('POST', '/v1/query', {
    role: 'write',
    summary: 'Send a query to all or some members, and receive their answers',
    body: fields({
      name: z.string(),
      payload: json.optional(),
      tags: tags.optional(),
      names: z.array(z.string()).optional(),
      timeoutMs: z.number().optional(),
      limit: z.number().optional(),
    }),
    events: answers.queryNotice,
    handle: ({ agent, body, context }) => {
      const { name, payload, tags, ...options } = body;
      if (name === KEYS_QUERY && context.env.caller.role !== 'admin') {
        throw new HearsayError('NO_ACCESS', 'this query requires a token with the admin role');
      }
      const received = agent.cluster.query(name, payload, { where: tags, ...options });
      return sendEvents(context, received, queryNotices(received));
    },
  }),
];

async function* queryNotices(answers: Answers): AsyncGenerator<QueryNotice> {
  for await (const answer of answers) yield answerNotice(answer);
  yield { type: 'summary', ...(await answers.result) };
}

function answerNotice(answer: Answer): QueryNotice {
  const { from } = answer;
  if ('error' in answer) return { type: 'answer', from, error: answer.error };
  return { type: 'answer', from, ...encodeContent(answer.value) };
}
