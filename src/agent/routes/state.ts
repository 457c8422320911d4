/** Routes for the state and the map. The body of a key is its value, as JSON or as bytes. */
import { z } from 'zod';
import { SERVICE_PREFIX } from '../../features/services/instance.ts';
import { HearsayError } from '../../core/index.ts';
import { sendEntries, sendValue, watchOf, type Entries } from '../api/send-entries.ts';
import { RESUME_HEADERS, sendLog } from '../api/send-events.ts';
import * as answers from '../api/answers.ts';
import { content, dottedMember, flag } from '../api/fields.ts';
import { memberOf } from './membership.ts';
import { route, type AgentParts, type ApiContext, type Route } from '../api/route.ts';

const deleted = z.object({ deleted: z.boolean() });

export const stateRoutes = [
  ...readRoutes('/v1/state', "this node's state", ({ cluster }) => cluster.state),
  ...readRoutes(
    '/v1/members/{name}/state',
    "a member's state",
    ({ cluster }, { name = '', member = '' }) => cluster.stateOf(memberOf(cluster, member || name)),
    dottedMember,
  ),
  ...readRoutes('/v1/map', 'the shared map', ({ cluster }) => cluster.map),
  route('GET', '/v1/aggregates/{key}', {
    role: 'read',
    summary: 'Aggregate the numeric values of a state key across live members',
    answer: answers.aggregate,
    handle: ({ agent, path }) => agent.cluster.everywhere.aggregate(path.key),
  }),
  route('PUT', '/v1/state/{key}', {
    role: 'write',
    summary: "Set a key in this node's state",
    body: content,
    answer: answers.nothing,
    handle: ({ agent, body, context, path }) => {
      checkWritable(path.key, context);
      agent.cluster.state.set(path.key, body);
      return {};
    },
  }),
  route('DELETE', '/v1/state/{key}', {
    role: 'write',
    summary: "Delete a key from this node's state",
    answer: deleted,
    handle: ({ agent, context, path }) => {
      checkWritable(path.key, context);
      return { deleted: agent.cluster.state.delete(path.key) };
    },
  }),
  route('PUT', '/v1/map/{key}', {
    role: 'write',
    summary: 'Set a key in the shared map',
    body: content,
    answer: answers.nothing,
    handle: async ({ agent, body, path }) => {
      await agent.cluster.map.set(path.key, body);
      return {};
    },
  }),
  route('DELETE', '/v1/map/{key}', {
    role: 'write',
    summary: 'Delete a key from the shared map',
    answer: deleted,
    handle: async ({ agent: { cluster }, path }) => {
      const deleted = cluster.map.has(path.key);
      await cluster.map.delete(path.key);
      return { deleted };
    },
  }),
];

/** Writing a service's key could name any host, or change a configured service. */
function checkWritable(key: string, { env }: ApiContext): void {
  if (!key.startsWith(SERVICE_PREFIX) || env.caller.role === 'admin') return;
  const text = `keys under ${SERVICE_PREFIX} require the admin role: use /v1/services/NAME/PORT`;
  throw new HearsayError('NO_ACCESS', text);
}

function readRoutes(
  path: string,
  what: string,
  entriesFor: (agent: AgentParts, path: Readonly<Record<string, string>>) => Entries,
  moreQuery: object = {},
): Route[] {
  return [
    route('GET', path, {
      role: 'read',
      summary: `List ${what}, or watch it for changes`,
      query: { prefix: z.string().default(''), watch: flag, ...moreQuery },
      answer: answers.listedEntries,
      headers: RESUME_HEADERS,
      events: answers.event,
      handle: async ({ agent, context, path: names, query: { prefix, watch, ...query } }) => {
        const entries = entriesFor(agent, { ...names, ...query });
        if (!watch) return sendEntries(context, entries, prefix);
        const key = JSON.stringify([path, names, query, prefix]);
        return sendLog(agent, context, { key, ...watchOf(agent.cluster, entries, prefix) });
      },
    }),
    route('GET', `${path}/{key}`, {
      role: 'read',
      summary: `Read a key from ${what}`,
      query: { ...moreQuery },
      answer: content,
      handle: async ({ agent, context, path, query }) =>
        sendValue(context, entriesFor(agent, { ...path, ...query }), path['key'] ?? ''),
    }),
  ];
}
