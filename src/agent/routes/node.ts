/** Routes for the agent itself: its state, its tags, joining and leaving. */
import { z } from 'zod';
import { seedSchema } from '../../cluster/options/options-schema.ts';
import type { Access, TagsChanged } from '../client/messages.ts';
import { UsageError } from '../../core/index.ts';
import * as answers from '../api/answers.ts';
import { fields, tags } from '../api/fields.ts';
import { memberOf } from './membership.ts';
import { route } from '../api/route.ts';

export const nodeRoutes = [
  route('GET', '/v1/access', {
    role: 'none',
    summary: "Show the caller's permissions",
    answer: answers.access,
    handle: ({ context }): Access => {
      const { mayImpair, role } = context.env.caller;
      return { role, mayImpair };
    },
  }),
  route('GET', '/v1/info', {
    role: 'read',
    summary: "Show the daemon's status",
    answer: answers.agentInfo,
    handle: ({ agent }) => agent.info(),
  }),
  route('GET', '/v1/counters', {
    role: 'read',
    summary: 'Show the protocol and network counters',
    answer: answers.clusterCounters,
    handle: ({ agent }) => agent.cluster.counters(),
  }),
  route('POST', '/v1/join', {
    role: 'admin',
    summary: 'Join through these seeds. Over HTTP, they are discarded if the join fails',
    body: fields({ seeds: z.array(seedSchema).min(1, 'specify a seed') }),
    answer: z.object({ members: z.int() }),
    handle: async ({ agent: { cluster }, body: { seeds }, context }) => {
      const { signal } = context.req.raw; // Aborted if the client disconnects.
      const { isLocal } = context.env.caller;
      await cluster.join(isLocal ? { seeds } : { seeds, signal, keepSeeds: false });
      return { members: cluster.members.size };
    },
  }),
  route('POST', '/v1/leave', {
    role: 'admin',
    summary: 'Leave the cluster and stop the daemon',
    answer: z.object({ undelivered: z.record(z.string(), z.unknown()).optional() }),
    handle: async ({ agent }) => ({ undelivered: (await agent.cluster.leave()).undelivered }),
  }),
  route('POST', '/v1/evict', {
    role: 'admin',
    summary: 'Remove a member and stop its process',
    body: fields({ name: z.string().min(1, 'specify a member name') }),
    answer: z.object({ evicted: z.boolean() }),
    handle: ({ agent: { cluster }, body: { name }, context }) => {
      const evicted = cluster.evict(name);
      if (evicted || context.env.caller.isLocal) return { evicted };
      memberOf(cluster, name);
      throw new UsageError('BAD_OPTION', 'a daemon cannot evict itself: tell it to leave instead');
    },
  }),
  route('GET', '/v1/tags', {
    role: 'read',
    summary: "Show this node's tags",
    answer: answers.ownTags,
    handle: ({ agent }) => ({ tags: agent.cluster.self.tags }),
  }),
  route('POST', '/v1/tags', {
    role: 'write',
    summary: "Replace all of this node's tags",
    body: fields({ tags }),
    answer: answers.nothing,
    handle: ({ agent, body }) => {
      agent.cluster.setTags(body.tags);
      return {};
    },
  }),
  route('PATCH', '/v1/tags', {
    role: 'write',
    summary: "Remove some of this node's tags, then set others",
    body: fields({ tags: tags.default({}), remove: z.array(z.string()).default([]) }),
    answer: answers.tagsChanged,
    // Reads and writes without a wait between, so that parallel requests do not undo each other.
    handle: ({ agent: { cluster }, body }): TagsChanged => {
      const next: Record<string, string> = { ...cluster.self.tags };
      const missing = body.remove.filter((key) => !Object.hasOwn(next, key));
      for (const key of body.remove) delete next[key];
      Object.assign(next, body.tags);
      cluster.setTags(next);
      return { tags: next, missing };
    },
  }),
];
