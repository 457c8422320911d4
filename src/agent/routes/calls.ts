import { z } from 'zod';
import { parseDuration, parseTags } from '../../core/setting-text.ts';
import { checkServiceName } from '../../features/services/api/offers.ts';
import { callNotice, callReport, skillReport } from '../api/call-answers.ts';
import { content, duration, flag, payload, repeatable } from '../api/fields.ts';
import { route } from '../api/route.ts';
import { callSkill } from '../calls/call-skill.ts';
import { hasServer } from '../services/view-limits.ts';

export const callRoutes = [
  route('GET', '/v1/skills', {
    role: 'read',
    summary: 'Count the running, waiting and failed calls of each skill',
    query: { skill: z.string().default('') },
    answer: skillReport,
    async handle({ agent: { callReports, cluster }, context, query: { skill } }) {
      const { role } = context.env.caller;
      if (skill === '') return callReports.skills(role);
      const instances = cluster.services.all().filter(({ service }) => service === skill);
      // Looking up a server must not depend on all members.
      if (instances.length > 0 && instances.every((each) => hasServer(cluster, each)))
        return { skills: [], unanswered: [], ageMs: 0 };
      const report = await callReports.skills(role);
      return { ...report, skills: report.skills.filter(({ name }) => name === skill) };
    },
  }),
  route('GET', '/v1/calls', {
    role: 'read',
    summary: 'List the open calls of all members, without their payloads',
    query: { skill: z.string().default('') },
    answer: callReport,
    async handle({ agent, context, query: { skill } }) {
      if (skill !== '') checkServiceName(skill);
      return agent.callReports.calls(skill || null, context.env.caller.role);
    },
  }),
  route('POST', '/v1/calls/{skill}', {
    role: 'write',
    summary: 'Call a skill, and receive its result or stream',
    query: {
      stream: flag,
      timeout: duration,
      idle: duration,
      key: z.string().default(''),
      tag: repeatable,
    },
    body: payload,
    answer: content,
    events: callNotice,
    handle: async ({ agent, body, context, path, query }) =>
      callSkill(agent, context, {
        skill: path.skill,
        payload: body,
        isStream: query.stream,
        timeoutMs: parseDuration(query.timeout ?? '', 's'),
        ...(query.idle && { idleMs: parseDuration(query.idle, 's') }),
        key: query.key || undefined,
        where: parseTags(query.tag),
      }),
  }),
];
