/** The response of `GET /v1/status`, for the documentation. */
import { z } from 'zod';
import type { ClusterStatus } from '../client/status/cluster-status.ts';
import { skillTrouble, unanswered } from './call-answers.ts';

const count = z.int().nonnegative();
const counts = { alive: count, suspect: count, dead: count, left: count, evicted: count };
const addresses = z.object({ count, addresses: z.array(z.string()) });
const group = z
  .object({
    count,
    names: z.array(z.string()).describe('Up to three member names'),
    firstAgoMs: z.number().nullable(),
    lastAgoMs: z.number().nullable(),
    common: z
      .array(z.object({ key: z.string(), value: z.string(), count, total: count }))
      .describe('Tags that are overrepresented in the group'),
    equivalent: z.array(z.object({ key: z.string(), value: z.string() })).exactOptional(),
    hosts: z.array(z.object({ host: z.string(), count })).exactOptional(),
  })
  .meta({ id: 'MemberGroup' });

export const clusterStatus: z.ZodType<ClusterStatus> = z.object({
  verdict: z.enum(['ok', 'warning', 'failing', 'cut-off', 'not-joined']),
  recentMs: z.number(),
  historyMs: z.number().describe('How far back the failure history goes'),
  members: z.object(counts),
  expected: z
    .array(
      z.object({
        tag: z.object({ key: z.string(), value: z.string() }).nullable(),
        minimum: count,
        running: count,
      }),
    )
    .describe('One entry for each minimum in `expect`'),
  failed: group,
  lost: group,
  stillDown: count,
  repeating: group,
  repeatingNames: z.array(z.string()),
  replaced: count,
  ownOutages: count,
  unreachableSeeds: addresses,
  missing: addresses,
  mapAwaits: addresses,
  locksBlocked: z.string().nullable(),
  suspect: group,
  unsound: group,
  recovered: group,
  started: group,
  left: group,
  flapping: z.array(z.object({ name: z.string(), failures: count, lastAgoMs: z.number() })),
  flappingOmitted: count,
  tags: z.array(
    z.object({
      key: z.string(),
      values: z.array(z.object({ value: z.string(), ...counts })),
      valuesOmitted: count,
    }),
  ),
  tagsOmitted: count,
  services: z.array(
    z.object({
      name: z.string(),
      healthy: count,
      unhealthy: count,
      lost: count,
      recentlyLost: count,
      troubles: z.array(skillTrouble).exactOptional(),
    }),
  ),
  servicesOmitted: count,
  unanswered: unanswered.exactOptional(),
});
