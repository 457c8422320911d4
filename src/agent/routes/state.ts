/** Routes for the state and the map. The body of a key is its value, as JSON or as bytes. */
import { z } from 'zod';
import type { MapChange, StateChange } from '../../features/state/api/changes.ts';
import type { SharedMap } from '../../features/state/api/shared-map.ts';
import type { MemberState } from '../../features/state/api/state.ts';
import { SERVICE_PREFIX } from '../../features/services/instance.ts';
import type { Overflow } from '../../features/kit/event-stream.ts';
import type { WatchNotice } from '../client/messages.ts';
import { HearsayError } from '../../core/index.ts';
import { encodeChange, encodeContent } from '../control/control-content.ts';
import { contentResponse } from '../api/send-content.ts';
import { sendEvents } from '../api/send-events.ts';
import * as answers from '../api/answers.ts';
import { content, dottedMember, flag } from '../api/fields.ts';
import { memberOf } from './membership.ts';
import { route, type AgentParts, type ApiContext, type Route } from '../api/route.ts';

type ReadableEntries = MemberState | SharedMap;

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
  entriesFor: (agent: AgentParts, path: Readonly<Record<string, string>>) => ReadableEntries,
  moreQuery: object = {},
): Route[] {
  return [
    route('GET', path, {
      role: 'read',
      summary: `List ${what}, or watch it for changes`,
      query: { prefix: z.string().default(''), watch: flag, ...moreQuery },
      answer: answers.listedEntries,
      events: answers.event,
      handle: ({ agent, context, path, query: { prefix, watch, ...query } }) => {
        const entries = entriesFor(agent, { ...path, ...query });
        if (!watch) {
          return [...entries.entries(prefix)].map(([key, value]) => ({
            key,
            ...encodeContent(value),
          }));
        }
        const changes = entries.watch(prefix, { present: true });
        return sendEvents(context, changes, watchNotices(changes));
      },
    }),
    route('GET', `${path}/{key}`, {
      role: 'read',
      summary: `Read a key from ${what}`,
      query: { ...moreQuery },
      answer: content,
      handle: ({ agent, context, path, query }) =>
        sendValue(context, entriesFor(agent, { ...path, ...query }), path['key'] ?? ''),
    }),
  ];
}

/** @throws HearsayError NO_SUCH_KEY */
function sendValue(context: ApiContext, entries: ReadableEntries, key: string): Response {
  const value = entries.get(key);
  if (value !== undefined) return contentResponse(context, value);
  const why = entries.has(key) ? 'the value has not arrived yet' : 'this key does not exist';
  throw new HearsayError('NO_SUCH_KEY', `${key}: ${why}`);
}

async function* watchNotices(
  changes: AsyncIterable<StateChange | MapChange | Overflow>,
): AsyncGenerator<WatchNotice> {
  for await (const change of changes) {
    yield change.type === 'overflow' ? change : encodeChange(change);
  }
}
