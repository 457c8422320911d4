/** Shows what is wrong anywhere: one card each for members, services and locks. */
import type { ComponentChildren, JSX } from 'preact';
import { byUrgency, shownStatus } from '../../../src/agent/client/shown-status.ts';
import { numberText } from '../../shared/format.ts';
import { textsOf } from '../../shared/language.ts';
import { client, members } from '../agent/live-cluster.ts';
import { usePolledAnswer } from '../agent/use-answer.ts';
import { Problem } from '../problem.tsx';
import { memberHref } from '../route.ts';
import { FailureReason } from '../services/failure-reason.tsx';
import { statusText } from '../status-mark.tsx';

const TEXTS = {
  en: {
    members: 'Members',
    services: 'Services',
    locks: 'Locks',
    alive: (some: string, all: string) => `${some} of ${all} alive`,
    healthy: (some: string, all: string) => `${some} of ${all} instances healthy`,
    noServices: 'None registered',
    held: (held: string, waiting: string) => `${held} held, ${waiting} waiting`,
    ready: 'Ready',
    idle: 'Not used yet',
    unavailable: 'Not set up on this node',
    blocked: "Can't be granted",
    member: (name: string, status: string) => `${name} is ${status}`,
    instance: (service: string, member: string) => `${service} on ${member}: `,
    silentHolder: (lock: string, holder: string) =>
      `${lock}: held by ${holder}, which is unresponsive`,
    why: 'See why',
    more: (count: string) => `and ${count} more`,
  },
  zh: {
    members: '成员',
    services: '服务',
    locks: '锁',
    alive: (some: string, all: string) => `${all} 个中 ${some} 个正常`,
    healthy: (some: string, all: string) => `${all} 个实例中 ${some} 个健康`,
    noServices: '还没有服务',
    held: (held: string, waiting: string) => `${held} 把被持有，${waiting} 个请求在排队`,
    ready: '可以使用',
    idle: '还没有用过',
    unavailable: '本节点未启用',
    blocked: '目前无法授予',
    member: (name: string, status: string) => `${name}：${status}`,
    instance: (service: string, member: string) => `${member} 上的 ${service}：`,
    silentHolder: (lock: string, holder: string) => `${lock}：持有者 ${holder} 没有回应`,
    why: '查看原因',
    more: (count: string) => `另有 ${count} 个`,
  },
};

interface Finding {
  readonly href: string;
  readonly text: ComponentChildren;
}

export function HealthCards(): JSX.Element {
  return (
    <div class="health">
      <MembersCard />
      <ServicesCard />
      <LocksCard />
    </div>
  );
}

function MembersCard(): JSX.Element {
  const texts = textsOf(TEXTS);
  const all = [...members.value.values()].filter(
    ({ status }) => status !== 'left' && status !== 'evicted',
  );
  const findings = all
    .filter((member) => shownStatus(member) !== 'alive')
    .sort(byUrgency)
    .map((member) => ({
      href: memberHref(member.name),
      text: texts.member(member.name, statusText(shownStatus(member))),
    }));
  const summary = texts.alive(numberText(all.length - findings.length), numberText(all.length));
  return <Card title={texts.members} summary={summary} findings={findings} />;
}

function ServicesCard(): JSX.Element {
  const texts = textsOf(TEXTS);
  const { value: all, problem } = usePolledAnswer(async () => client.services());
  if (all === undefined || problem !== undefined)
    return <Card title={texts.services} problem={problem} />;
  if (all.length === 0) return <Card title={texts.services} summary={texts.noServices} />;
  const findings = all
    .filter(({ isHealthy }) => !isHealthy)
    .map(({ member, service, why }) => ({
      href: '#/services',
      text: (
        <>
          {texts.instance(service, member)}
          <FailureReason why={why} />
        </>
      ),
    }));
  const summary = texts.healthy(numberText(all.length - findings.length), numberText(all.length));
  return <Card title={texts.services} summary={summary} findings={findings} />;
}

function LocksCard(): JSX.Element {
  const texts = textsOf(TEXTS);
  const { value: report, problem } = usePolledAnswer(async () => client.locks(), LOCKS_MS);
  if (report === undefined || problem !== undefined)
    return <Card title={texts.locks} problem={problem} />;
  const { locks, state } = report;
  const href = '#/locks';
  if (state === 'blocked')
    return (
      <Card title={texts.locks} summary={texts.blocked} findings={[{ href, text: texts.why }]} />
    );
  if (locks === null) return <Card title={texts.locks} summary={texts[state]} />;
  const findings = locks
    .filter(({ holder, token }) => token === 0 || members.value.get(holder)?.status === 'dead')
    .map(({ holder, name }) => ({ href, text: texts.silentHolder(name, holder) }));
  const waiting = locks.reduce((sum, { waiters }) => sum + waiters.length, 0);
  const summary = texts.held(numberText(locks.length), numberText(waiting));
  return <Card title={texts.locks} summary={summary} findings={findings} />;
}

function Card(props: {
  title: string;
  summary?: string;
  /** Empty if all is well. Undefined if there is nothing to judge. */
  findings?: readonly Finding[];
  problem?: Error | undefined;
}): JSX.Element {
  const { title, summary = '…', findings = [], problem } = props;
  const [colour, mark] = findings.length > 0 ? ['dead', '✕'] : ['alive', '✓'];
  const more = findings.length - FINDINGS_MAX;
  return (
    <section class={`panel ${props.findings ? colour : ''}`}>
      <h2>{title}</h2>
      <p>
        {props.findings && <b aria-hidden="true">{mark} </b>}
        {summary}
      </p>
      <Problem error={problem} />
      <ul class="plain">
        {findings.slice(0, FINDINGS_MAX).map(({ href, text }, i) => (
          <li key={i}>
            <a href={href}>{text}</a>
          </li>
        ))}
        {more > 0 && <li class="quiet">{textsOf(TEXTS).more(numberText(more))}</li>}
      </ul>
    </section>
  );
}

/** More lines would push the members out of sight. */
const FINDINGS_MAX = 3;
/** Slower than the rest, because the agent must ask other members. */
const LOCKS_MS = 3000;
