/** The responses about calls, for the documentation. */
import { z } from 'zod';
import { SHORTAGES } from '../../features/services/calls/report.ts';
import { slotFigures, waitFigures } from '../calls/member-report-schema.ts';
import { json } from './fields.ts';

const count = z.int().nonnegative();
const level = z.enum(['warning', 'failing']);
const instance = slotFigures.extend({ member: z.string() });

export const skillTrouble = z
  .discriminatedUnion('type', [
    instance
      .pick({ hung: true, slots: true, member: true })
      .extend({ type: z.literal('hung'), level, others: count }),
    instance
      .pick({ member: true, recent: true, failed: true, lastError: true })
      .extend({ type: z.literal('failing'), level, others: count }),
    waitFigures.extend({
      type: z.literal('no-instance'),
      level,
      shortage: z.enum(SHORTAGES),
      similar: z.string().exactOptional(),
    }),
    instance
      .pick({ running: true, slots: true, waitsFor: true })
      .extend({ type: z.literal('backlog'), level, ...waitFigures.shape, lacksSlots: z.boolean() }),
  ])
  .meta({ id: 'SkillTrouble' });

export const unanswered = z
  .array(
    z.object({
      why: z.enum(['no-answer', 'partial', 'not-asked']),
      count,
      names: z.array(z.string()),
    }),
  )
  .describe('Members whose calls are missing from the figures');

const skill = waitFigures
  .extend({
    name: z.string(),
    instances: z.array(instance),
    unreported: z.array(z.string()).describe('Members that offer it, but have sent no figures'),
    troubles: z.array(skillTrouble),
  })
  .meta({ id: 'SkillCalls' });

export const skillReport = z.object({ skills: z.array(skill), unanswered, ageMs: count });

export const callReport = skillReport.extend({
  calls: z.array(
    z.object({
      skill: z.string(),
      state: z.enum(['waiting', 'running', 'cancelled', 'hung']),
      caller: z.string(),
      instance: z.string().nullable(),
      waitedMs: count.nullable(),
      runningMs: count.nullable(),
    }),
  ),
  hasMore: z.boolean().describe('Whether a member had more calls than it may list'),
});

export const callNotice = z.discriminatedUnion('type', [
  z.object({ type: z.literal('item'), value: json.optional(), base64: z.string().optional() }),
  z.object({ type: z.literal('end') }),
  z.object({
    type: z.literal('failed'),
    error: z.object({ code: z.string(), message: z.string(), cause: json.optional() }),
  }),
]);
