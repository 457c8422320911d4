/** Shows what is wrong anywhere: one card each for members, services and locks. */
import type { JSX } from 'preact';
import type { LockReport } from '../../../src/agent/client/messages.ts';
import type { ClusterStatus } from '../../../src/agent/client/status/cluster-status.ts';
import { isDeserted } from '../../../src/agent/client/status/counts.ts';
import { isShort } from '../../../src/agent/client/status/minimums.ts';
import { numberText } from '../../shared/format.ts';
import { textsOf } from '../../shared/language.ts';
import { client, members } from '../agent/live-cluster.ts';
import { usePolledAnswer, type PolledAnswer } from '../agent/use-answer.ts';
import { LevelMark } from '../level-mark.tsx';
import { lockState } from '../locks/lock-state.ts';
import { Problem } from '../problem.tsx';
import { memberHref } from '../route.ts';
import { healthText, levelOf } from '../services/service-health.ts';
import { stillFlapping, type Level } from '../status.ts';
import { lookText } from './fleet-tiles.tsx';

const TEXTS = {
  en: {
    members: 'Members',
    services: 'Service instances',
    locks: 'Locks',
    alive: (some: string, all: string) => `${some} of ${all} alive`,
    earlier: (count: string) => ` (${count} failed earlier)`,
    short: ', fewer than expected',
    unknown: 'Unknown',
    noServices: 'None registered',
    held: (held: string, waiting: string) => `${held} held, ${waiting} waiting`,
    ready: 'Ready',
    idle: 'Not used yet',
    unavailable: 'Not set up on this node',
    deserted: 'No members are running',
    blocked: "Can't be granted",
    member: (name: string, status: string) => `${name} is ${status}`,
    service: (name: string, health: string) => `${name}: ${health}`,
    silentHolder: (lock: string, holder: string) =>
      `${lock}: held by ${holder}, which is unresponsive`,
    why: 'See why',
    more: (count: string) => `and ${count} more`,
  },
  zh: {
    members: '成员',
    services: '服务',
    locks: '锁',
    alive: (some: string, all: string) => `${all} 个中 ${some} 个在线`,
    earlier: (count: string) => `（早先故障 ${count} 个）`,
    short: '，少于预期',
    unknown: '未知',
    noServices: '还没有服务',
    held: (held: string, waiting: string) => `${held} 把被持有，${waiting} 个请求在排队`,
    ready: '可以使用',
    idle: '还没有用过',
    unavailable: '本节点未启用',
    deserted: '没有成员在运行',
    blocked: '目前无法授予',
    member: (name: string, status: string) => `${name}：${status}`,
    service: (name: string, health: string) => `${name}：${health}`,
    silentHolder: (lock: string, holder: string) => `${lock}：持有者 ${holder} 没有回应`,
    why: '查看原因',
    more: (count: string) => `另有 ${count} 个`,
  },
};

interface Verdict {
  readonly level: Level;
  readonly text: string;
  readonly links?: readonly { readonly href: string; readonly text: string }[];
  /** Number of problems, if `links` doesn't have them all. */
  readonly count?: number;
}

export function useLocks(): PolledAnswer<LockReport> {
  return usePolledAnswer(async () => client.locks(), LOCKS_MS);
}

/** Why the locks card is red. It asks other members, so it can know more than the summary. */
export function lockProblem(locks: PolledAnswer<LockReport>): string | undefined {
  const { level, links, text } = judged(locks, judgeLocks);
  if (level !== 'failing') return undefined;
  return locks.value?.state === 'blocked' ? (locks.value.why ?? text) : links?.[0]?.text;
}

export function HealthCards({
  locks,
  summary,
}: {
  summary: PolledAnswer<ClusterStatus>;
  locks: PolledAnswer<LockReport>;
}): JSX.Element {
  const texts = textsOf(TEXTS);
  return (
    <div class="health">
      <Card title={texts.members} verdict={judged(summary, judgeMembers)} />
      <Card title={texts.services} verdict={judged(summary, judgeServices)} />
      <Card title={texts.locks} verdict={judged(locks, judgeLocks)} problem={locks.problem} />
    </div>
  );
}

function judged<T>({ isStale, value }: PolledAnswer<T>, judge: (value: T) => Verdict): Verdict {
  if (isStale) return { level: 'unknown', text: textsOf(TEXTS).unknown };
  return value === undefined ? { level: 'unknown', text: '…' } : judge(value);
}

function judgeMembers(status: ClusterStatus): Verdict {
  const texts = textsOf(TEXTS);
  const { failed, members: counts, suspect, unsound, verdict } = status;
  if (verdict === 'not-joined') return { level: 'unknown', text: texts.unknown };
  const flapping = (
    status.repeatingNames.length > 0
      ? status.repeatingNames
      : stillFlapping(status).map(({ name }) => name)
  ).filter((name) => !failed.names.includes(name) && members.value.get(name)?.status !== 'dead');
  const groups = [
    ['dead', failed],
    ['unsound', unsound],
    ['suspect', suspect],
    ['flapping', { names: flapping, count: flapping.length }],
  ] as const;
  const count = groups.reduce((sum, [, group]) => sum + group.count, 0);
  const down = failed.count + status.lost.count;
  const all = counts.alive + counts.suspect + down;
  const earlier = counts.dead - down;
  const isBelowMinimum = status.expected.some(isShort);
  const isIncomplete = [status.lost, status.missing, status.unreachableSeeds].some(
    (each) => each?.count,
  );
  return {
    level:
      failed.count > 0 || verdict === 'cut-off' || isBelowMinimum
        ? 'failing'
        : count > 0 || isIncomplete || isDeserted(status)
          ? 'warning'
          : 'ok',
    text:
      (all === 0 ? texts.deserted : texts.alive(numberText(counts.alive), numberText(all))) +
      (isBelowMinimum ? texts.short : '') +
      (earlier > 0 ? texts.earlier(numberText(earlier)) : ''),
    links: groups.flatMap(([look, { names }]) =>
      names.map((name) => ({
        // A crash loop under generated names has no single member page.
        href: members.value.has(name) ? memberHref(name) : '#/events',
        text: texts.member(name, lookText(look)),
      })),
    ),
    count,
  };
}

function judgeServices({ services }: ClusterStatus): Verdict {
  const texts = textsOf(TEXTS);
  if (services.length === 0) return { level: 'info', text: texts.noServices };
  const links = services
    .filter((service) => levelOf([service]) !== 'ok')
    .map((each) => ({ href: '#/services', text: texts.service(each.name, healthText([each])) }));
  return { level: levelOf(services), text: healthText(services), links };
}

function judgeLocks(report: LockReport): Verdict {
  const [{ locks }, state] = [report, lockState(report)];
  const texts = textsOf(TEXTS);
  const href = '#/locks';
  if (state === 'blocked')
    return { level: 'failing', text: texts.blocked, links: [{ href, text: texts.why }] };
  if (locks === null || state === 'deserted') return { level: 'info', text: texts[state] };
  const links = locks
    .filter(({ holder, token }) => token === 0 || members.value.get(holder)?.status === 'dead')
    .map(({ holder, name }) => ({ href, text: texts.silentHolder(name, holder) }));
  const waiting = locks.reduce((sum, { waiters }) => sum + waiters.length, 0);
  const text = texts.held(numberText(locks.length), numberText(waiting));
  return { level: links.length > 0 ? 'failing' : 'ok', text, links };
}

function Card(props: {
  title: string;
  verdict: Verdict;
  problem?: Error | undefined;
}): JSX.Element {
  const { level, text, links = [], count = links.length } = props.verdict;
  const shown = links.slice(0, count > LINKS_MAX ? 1 : LINKS_MAX);
  const more = count - shown.length;
  return (
    <section class={`panel ${level}`}>
      <LevelMark level={level} />
      <h2>{props.title}</h2> <p>{text}</p>
      <Problem error={props.problem} />
      <ul class="plain">
        {shown.map((link, i) => (
          <li key={i}>
            <a href={link.href}>{link.text}</a>
          </li>
        ))}
        {more > 0 && <li class="quiet">{textsOf(TEXTS).more(numberText(more))}</li>}
      </ul>
    </section>
  );
}

/** A longer list is cut to one example, to keep the members in sight. */
const LINKS_MAX = 3;
/** Slower than the rest, because the agent must ask other members. */
const LOCKS_MS = 3000;
