/**
 * Explains in sentences why a member was suspected: how the probes failed, what happened next, and
 * one probable cause. Uses the events that one node has recorded, and, if given, the views of
 * others and the member's own account of its pauses.
 */
import type { Member } from '../../../membership/api/member.ts';
import type { Accusation } from '../../../membership/members/accusation.ts';
import type { ProbePath } from '../../../membership/contract/events.ts';
import { statusChanges } from '../../../cluster/events/history-entry.ts';
import type { Expiry, HistoryEntry, RecordedView } from '../../../cluster/events/history-entry.ts';
import type { MemberDetails } from '../messages.ts';
import { shownStatus } from '../shown-status.ts';
import { english, type ExplanationTexts, type SuspicionStart } from './english.ts';
import { lastPartition } from './last-partition.ts';

type HistoryEntryOf<T extends HistoryEntry['type']> = Extract<HistoryEntry, { readonly type: T }>;

type NamedMember = Pick<Member, 'name' | 'address' | 'status' | 'quality' | 'trouble'>;

interface MemberRecord extends Pick<MemberDetails, 'history' | 'recordedBy' | 'pauses'> {
  readonly member: NamedMember;
  readonly views?: readonly RecordedView[];
}

/** A suspicion from its first accuser to its end. */
interface Episode {
  readonly name: string;
  readonly address: string;
  readonly first: HistoryEntryOf<'suspected'>;
  /** The latest list. Empty if the suspicion only checks a reported death. */
  readonly accusers: readonly Accusation[];
  /** Number of absent members, if a census has suspected it or declared it dead. */
  readonly outage: number | undefined;
  readonly hasOtherKey: boolean;
  readonly expired: Expiry | undefined;
  /** How this agent's own probe failed, if it is one of the accusers. */
  readonly path: ProbePath | undefined;
  readonly end: HistoryEntryOf<'refuted' | 'failed' | 'rejoined' | 'left' | 'evicted'> | undefined;
  /** The return after a death. */
  readonly rejoined: HistoryEntryOf<'rejoined'> | undefined;
}

/** Sentences, the most important first. */
export function explainSuspicion(
  record: MemberRecord,
  now: number,
  texts: ExplanationTexts = english,
): string[] {
  const { member, recordedBy } = record;
  const { name, trouble } = member;
  const witness = recordedBy === undefined ? [] : [texts.recordedBy(recordedBy)];
  const why = trouble === undefined ? texts.unsound(name) : texts.disabled(name, trouble);
  const quality = shownStatus(member) === 'unsound' ? [why] : [];
  const story = explainPartition(record, texts) ?? explainHistory(record, now, texts);
  return [...witness, ...quality, ...story];
}

/** Returns undefined unless a partition is the last thing that has happened to the member. */
function explainPartition(
  { member, history, pauses, recordedBy, views = [] }: MemberRecord,
  allTexts: ExplanationTexts,
): string[] | undefined {
  const { duration, nameList, partition: texts, time } = allTexts;
  const partition = lastPartition([
    { from: texts.self, changes: statusChanges(history) },
    ...views.filter((view) => view.from !== recordedBy),
  ]);
  if (partition === undefined || member.status !== 'alive') return undefined;
  const { from, to, deadFor, aliveFor } = partition;
  const isOutdated = history.some((entry) =>
    entry.type === 'rejoined'
      ? entry.why === 'restarted' && entry.at > from
      : 'accusers' in entry && entry.accusers.length > 0 && entry.at > to + HEALING_MS,
  );
  if (isOutdated) return undefined;
  const [dead, alive] = [nameList(deadFor), nameList(aliveFor)];
  return [
    texts.views(time(from), member.name, dead, duration(to - from), alive),
    pauseCause(pauses, from, to, allTexts) ?? (pauses ? texts.cause : texts.causeOrPause),
  ];
}

/** Returns undefined unless one pause covers at least half of the member's absence. */
function pauseCause(
  pauses: MemberRecord['pauses'],
  from: number,
  to: number,
  { conclusion: causes, duration, time }: ExplanationTexts,
): string | undefined {
  const pause = pauses?.findLast(
    (one) => Math.min(to, one.to + HEALING_MS) - Math.max(from, one.from) >= (to - from) / 2,
  );
  return pause && causes.paused(time(pause.from), duration(pause.to - pause.from));
}

function explainHistory(
  { member, history, pauses }: MemberRecord,
  now: number,
  texts: ExplanationTexts,
): string[] {
  const { name } = member;
  const accused = history.filter((entry) => entry.type === 'accused');
  if (accused.length > 0) return explainOwnSuspicion(accused, pauses, now, texts);
  const episode = lastEpisode(member, history);
  if (episode === undefined) {
    if (member.status === 'dead' || member.status === 'suspect') return [texts.unrecorded(name)];
    return [texts.neverSuspected(name, history[0] && texts.time(history[0].at))];
  }
  const last = history.at(-1);
  if (last !== episode.end && (last?.type === 'left' || last?.type === 'evicted')) {
    // Advice about the earlier suspicion would seem to be about the departure.
    const departure = texts.departed(texts.time(last.at), name, last.type);
    return [departure, outcome(episode, texts), ...probeResults(episode, texts)];
  }
  const back = episode.rejoined ?? (episode.end?.type === 'refuted' ? episode.end : undefined);
  const cause =
    (back?.life === episode.first.life
      ? pauseCause(pauses, episode.first.at, back.at, texts)
      : undefined) ??
    conclusion(episode, texts) ??
    singleAccuser(member, episode, texts);
  return [
    outcome(episode, texts),
    ...probeResults(episode, texts),
    ...(cause === undefined ? [] : [cause]),
    ...recentSuspicions(name, history, now, texts),
  ];
}

/** Explains why other members suspected this agent's own node. */
function explainOwnSuspicion(
  accused: readonly HistoryEntryOf<'accused'>[],
  pauses: MemberRecord['pauses'],
  now: number,
  texts: ExplanationTexts,
): string[] {
  const { conclusion: causes, nameList, own, time } = texts;
  const { accusers, at, health, status } = accused[accused.length - 1] as HistoryEntryOf<'accused'>;
  const lately = accused.filter((entry) => now - entry.at < HOUR_MS).length;
  const cause = accusers.some(({ met }) => met === 'refused') ? own.portClosed : own.slow;
  return [
    own.reported(time(at), nameList(accusers.map(({ by }) => by)), status, health),
    pauseCause(pauses, at, at, texts) ?? (accusers.length === 0 ? causes.reportedDead : cause),
    ...(lately > 1 ? [own.repeated(lately)] : []),
  ];
}

function lastEpisode(member: NamedMember, history: readonly HistoryEntry[]): Episode | undefined {
  const start = history.findLastIndex((entry) => entry.type === 'suspected' && !entry.again);
  const first = history[start];
  if (first?.type !== 'suspected') return undefined;
  const rest = history.slice(start + 1);
  const endAt = rest.findIndex(({ type }) => END_TYPES.has(type));
  const during = endAt < 0 ? rest : rest.slice(0, endAt);
  const suspected = [first, ...during.filter((entry) => entry.type === 'suspected')];
  const end = rest[endAt];
  const rejoined = rest.slice(endAt + 1).find((entry) => entry.type === 'rejoined');
  const failure = end?.type === 'failed' ? end : undefined;
  // After a census, this node is named although it may never have probed the member.
  const finalAccusers = failure && failure.outage === undefined ? failure.accusers : [];
  const last = suspected[suspected.length - 1] as HistoryEntryOf<'suspected'>;
  const joined = history.slice(0, start).findLast((entry) => 'address' in entry) as
    | HistoryEntryOf<'joined'>
    | undefined;
  return {
    name: member.name,
    address: joined?.address ?? member.address,
    first,
    accusers: finalAccusers.length > last.accusers.length ? finalAccusers : last.accusers,
    outage: failure?.outage ?? suspected.find(({ outage }) => outage !== undefined)?.outage,
    hasOtherKey: [...suspected, end].some((entry) => entry && 'otherKey' in entry),
    expired: (end?.type === 'failed' ? end : last).expired,
    path: suspected.find(({ path }) => path !== undefined)?.path,
    end: isEnd(end) ? end : undefined,
    rejoined: end?.type === 'failed' ? rejoined : undefined,
  };
}

function isEnd(entry: HistoryEntry | undefined): entry is NonNullable<Episode['end']> {
  return entry !== undefined && END_TYPES.has(entry.type);
}

/** Names the accusers and the end of the suspicion. */
function outcome(episode: Episode, texts: ExplanationTexts): string {
  const { name, first, accusers, end, rejoined: back } = episode;
  const by = accusers.length === 0 ? undefined : texts.nameList(accusers.map((one) => one.by));
  const isOutage = first.outage !== undefined;
  const start: SuspicionStart = { time: texts.time(first.at), name, by, isOutage };
  if (end === undefined) return texts.outcome.open(start);
  const after = texts.duration(end.at - first.at);
  switch (end.type) {
    case 'refuted':
      return texts.outcome[end.withdrawn ? 'withdrawn' : 'refuted'](start, after);
    case 'failed': {
      const backMs = (back?.at ?? end.at) - end.at;
      const rejoined = back && {
        after: backMs < 50 ? undefined : texts.duration(backMs),
        isRestarted: back.why === 'restarted',
      };
      return texts.outcome.failed(start, after, end.own, rejoined);
    }
    case 'rejoined':
      return texts.outcome.rejoined(start, after);
    case 'left':
    case 'evicted':
      return texts.outcome.departed(start, after, end.type);
  }
}

/** Describes how the probes failed, by path. */
function probeResults(
  { accusers, path }: Episode,
  { nameList, probe }: ExplanationTexts,
): string[] {
  if (accusers.length === 0) return [];
  const results = (['refused', 'gone', 'silence'] as const).flatMap((result) => {
    const names = accusers.filter(({ met }) => met === result).map(({ by }) => by);
    return names.length === 0 ? [] : [probe.accusers[result](nameList(names))];
  });
  const sentences = [`${results.join(probe.separator)}${probe.end}`];
  if (path === undefined) return sentences;
  const { helpers, rttMs, stream, tookMs } = path;
  const indirect = (['gone', 'refused', 'silence', undefined] as const).flatMap((result) => {
    const names = helpers.filter(({ met }) => met === result).map(({ name }) => name);
    return names.length === 0 ? [] : [probe.helper[result ?? 'none'](nameList(names))];
  });
  return [
    ...sentences,
    probe.ping(tookMs, rttMs, stream),
    indirect.length === 0 ? probe.noHelper : probe.helpers(indirect),
  ];
}

/** Names the cause with the strongest evidence, and what to check. */
function conclusion(episode: Episode, texts: ExplanationTexts): string | undefined {
  const { accusers, address, end, expired, outage, rejoined: back } = episode;
  const { conclusion: causes } = texts;
  if (expired !== undefined) return causes.expired[expired.by](texts.time(expired.at));
  const gone = accusers.some(({ met }) => met === 'gone') || end?.type === 'rejoined';
  if (gone || (back?.why === 'restarted' && outage === undefined)) return causes.restarted;
  if (end?.type === 'left' || end?.type === 'evicted') return undefined;
  const isAlive = end?.type === 'refuted' || back !== undefined;
  if (episode.hasOtherKey && !isAlive) return causes.otherKey(address);
  const hasRun = isAlive && back?.why !== 'restarted';
  if (outage !== undefined) return causes[hasRun ? 'outageEnded' : 'outage'](outage);
  if (end?.type === 'failed' && end.lost === true)
    return isAlive ? causes.lostAndBack : causes.lost(address);
  if (accusers.length === 0) return isAlive ? causes.reportedDead : undefined;
  if (accusers.every(({ met }) => met === 'silence')) return timeoutConclusion(episode, texts);
  if (back !== undefined) return causes.rejected(address);
  return isAlive ? causes.portClosed(address) : causes.refused(address);
}

/** True if this node's own probe failed and no helper replied to it either. */
function isProbablyCutOff({ first, path }: Episode): boolean {
  if (path === undefined) return false;
  const isUnanswered = path.helpers.every(({ met }) => met === undefined);
  return isUnanswered && (path.helpers.length > 0 || first.health >= HEALTH_BAD);
}

function timeoutConclusion(episode: Episode, texts: ExplanationTexts): string | undefined {
  const { end, first, path, rejoined: back } = episode;
  const { conclusion: causes, duration, nameList, sign } = texts;
  // A machine that refuses connections is reachable, so it is no sign of a partition.
  const silent = first.suspects - (first.refusing ?? 0);
  if (silent > 1 && silent * 3 >= first.members) return sign.manySuspects(silent, first.members);
  const isCutOff = isProbablyCutOff(episode);
  if (end?.type === 'refuted') {
    return isCutOff ? causes.aliveButCutOff : causes.aliveButSlow(duration(end.at - first.at));
  }
  if (back !== undefined) {
    const after = duration(back.at - first.at);
    return isCutOff ? causes.returnedAfterCut(after) : causes.returned(after);
  }
  if (path === undefined) return undefined;
  const answered = path.helpers.filter(({ met }) => met !== undefined).map(({ name }) => name);
  if (answered.length === 0) return causes.noHelperReplied;
  return causes.hangs(episode.name, nameList(answered));
}

/** Points to one path. That would mislead for an unsound member, which many others suspect. */
function singleAccuser(
  member: NamedMember,
  { first, accusers }: Episode,
  { sign }: ExplanationTexts,
): string | undefined {
  const isSingle = accusers.length === 1 && first.members > 3 && shownStatus(member) !== 'unsound';
  return isSingle ? sign.oneAccuser(accusers[0]!.by) : undefined;
}

function recentSuspicions(
  name: string,
  history: readonly HistoryEntry[],
  now: number,
  { sign }: ExplanationTexts,
): string[] {
  const suspicions = history
    .filter((entry) => entry.type === 'suspected')
    .filter(({ accusers, again, at }) => accusers.length > 0 && !again && now - at < HOUR_MS);
  if (suspicions.length < 2) return [];
  const accusers = new Set(suspicions.map(({ accuser }) => accuser));
  const [only] = accusers;
  return [sign.repeated(name, suspicions.length, accusers.size === 1 ? only : undefined)];
}

const END_TYPES: ReadonlySet<string> = new Set([
  'refuted',
  'failed',
  'rejoined',
  'left',
  'evicted',
]);
/** A node that gets no replies at all reaches this score in two or three probe periods. */
const HEALTH_BAD = 3;
/** Probes that began in a partition or a pause can still fail for so long after it. */
const HEALING_MS = 3000;
const HOUR_MS = 3_600_000;
