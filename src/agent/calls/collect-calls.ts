/** Asks every member for its calls, because calls wait in their callers. */
import type { Cluster } from '../../cluster/cluster.ts';
import { HearsayError } from '../../core/index.ts';
import { nearestName } from '../../core/setting-text.ts';
import type { Answers } from '../../features/queries/api/answers.ts';
import { CALLS_QUERY, sumOfWaits } from '../../features/services/calls/report.ts';
import type { ListRequest, OpenRow } from '../../features/services/calls/report.ts';
import type { CallReport, OpenCall, SkillCalls, Unanswered } from '../client/calls/call-report.ts';
import { hasServer } from '../services/view-limits.ts';
import { findTroubles } from './find-troubles.ts';
import { memberReport, type CheckedReport } from './member-report-schema.ts';

export interface Collected extends Omit<CallReport, 'ageMs'> {
  /** Length of the longest answer, as JSON. */
  readonly answerLength: number;
}

/** @param list set it to get the open calls of one skill, or of all */
export async function collectCalls(
  cluster: Cluster,
  list?: Pick<ListRequest, 'skill'>,
): Promise<Collected> {
  const asked = Array.from(cluster.members, ({ name }) => name);
  const answers = ask(cluster, asked.length, list);
  const reports = new Map<string, CheckedReport>();
  let answerLength = 0;
  for await (const { from, value } of answers ?? []) {
    const { data } = memberReport.safeParse(value);
    if (data === undefined) continue;
    reports.set(from, data);
    answerLength = Math.max(answerLength, JSON.stringify(value).length);
  }
  const byCause = Map.groupBy(asked, (member): Unanswered['why'] | undefined => {
    if (answers === undefined) return 'not-asked';
    if (reports.has(member)) return reports.get(member)!.lacksSkills ? 'partial' : undefined;
    return cluster.members.get(member)?.status === 'left' ? undefined : 'no-answer';
  });
  const unanswered = [...byCause].flatMap(([why, names]) =>
    why ? { why, count: names.length, names } : [],
  );
  const skills = skillsIn(cluster, reports, new Set(unanswered.flatMap(({ names }) => names)));
  return {
    skills: skills.filter(({ name }) => name === (list?.skill ?? name)),
    unanswered,
    calls: callsIn(reports),
    hasMore: reports.values().some(({ lacksCalls }) => lacksCalls),
    answerLength,
  };
}

/** Returns undefined if this node isn't running, or has too many open queries. */
function ask(cluster: Cluster, members: number, list: object | undefined): Answers | undefined {
  const limit = Math.min(LISTED_MAX, Math.ceil(ALL_LISTED_MAX / members));
  const hasSkills = cluster.services.all().some((offer) => !hasServer(cluster, offer));
  const leastMs = list !== undefined || hasSkills ? TIMEOUT_MS : SHORT_TIMEOUT_MS;
  const timeoutMs = Math.min(TIMEOUT_MS_MAX, Math.max(leastMs, MS_PER_MEMBER * members));
  try {
    return cluster.query(CALLS_QUERY, list && { ...list, limit }, { timeoutMs });
  } catch (error) {
    if (error instanceof HearsayError) return undefined;
    throw error;
  }
}

function skillsIn(
  cluster: Cluster,
  reports: ReadonlyMap<string, CheckedReport>,
  unanswered: ReadonlySet<string>,
): SkillCalls[] {
  const sorted = [...reports].sort(([a], [b]) => (a < b ? -1 : 1));
  const served = Map.groupBy(
    sorted.flatMap(([member, report]) => report.served.map((each) => ({ member, ...each }))),
    ({ skill }) => skill,
  );
  const called = Map.groupBy(
    sorted.flatMap(([, report]) => report.called),
    ({ skill }) => skill,
  );
  const offers = cluster.services.all();
  const offered = [...new Set(offers.map(({ service }) => service))];
  const unreported = Map.groupBy(
    offers.filter(
      (offer) =>
        unanswered.has(offer.member) &&
        !hasServer(cluster, offer) &&
        !reports.get(offer.member)?.served.some(({ skill }) => skill === offer.service),
    ),
    ({ service }) => service,
  );
  const names = new Set([...served.keys(), ...called.keys(), ...unreported.keys()]);
  let guesses = 0;
  return [...names].sort().map((name) => {
    const instances = (served.get(name) ?? []).map(({ skill: _, ...instance }) => instance);
    const waits = [
      ...(called.get(name) ?? []),
      ...instances.map(({ queued }) => ({ waiting: queued })),
    ];
    const members = (unreported.get(name) ?? []).map(({ member }) => member);
    const skill = { name, ...sumOfWaits(waits), instances, unreported: members };
    const guess = (): string | undefined =>
      guesses++ < GUESSES_MAX
        ? nearestName(
            name,
            offered.filter((other) => other !== name),
          )
        : undefined;
    return { ...skill, troubles: findTroubles(skill, waits, guess) };
  });
}

function callsIn(reports: ReadonlyMap<string, CheckedReport>): OpenCall[] {
  const isWaiting = ({ state }: OpenCall): number => Number(state === 'waiting');
  const ageOf = ({ runningMs, waitedMs }: OpenCall): number => runningMs ?? waitedMs!;
  return [...reports]
    .flatMap(([member, { open }]) =>
      (open as OpenRow[])
        // A caller that has answered also knows how long the call has waited.
        .filter(([, state, , peer = '']) => state !== 'scheduled' || !reports.has(peer))
        .map((row) => callOf(member, row)),
    )
    .sort((a, b) => isWaiting(a) - isWaiting(b) || ageOf(b) - ageOf(a));
}

function callOf(member: string, row: OpenRow): OpenCall {
  const [skill, state, waitedMs, peer = '', runningMs = 0] = row;
  switch (state) {
    case 'waiting':
      return { skill, state, caller: member, instance: null, waitedMs, runningMs: null };
    case 'queued':
      return { skill, state: 'waiting', caller: peer, instance: member, waitedMs, runningMs: null };
    case 'sent':
      return { skill, state: 'running', caller: member, instance: peer, waitedMs, runningMs };
    case 'scheduled':
    case 'direct':
      return { skill, state: 'running', caller: peer, instance: member, waitedMs: null, runningMs };
    case 'cancelled':
    case 'hung':
      return { skill, state, caller: peer, instance: member, waitedMs: null, runningMs };
  }
}

/** Calls that one member lists, and that all do together. */
const LISTED_MAX = 250;
const ALL_LISTED_MAX = 25_000;
/** Long enough for a few lost packets. A frozen member delays each report by this much. */
const TIMEOUT_MS = 1500;
/** Most clusters without a skill have no calls either, so their status shouldn't wait long. */
const SHORT_TIMEOUT_MS = 300;
/** Answers are spread over 1 ms per member, but over at most a quarter of the timeout. */
const MS_PER_MEMBER = 4;
/** `hearsay status` gives up after 15 s. */
const TIMEOUT_MS_MAX = 10_000;
/** Each guess compares a name with all others, and callers can make names up. */
const GUESSES_MAX = 10;
