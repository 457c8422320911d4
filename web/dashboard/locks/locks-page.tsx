import type { JSX } from 'preact';
import { LOCKS_SHOWN, reasonBeside, shownLocks } from '../../../src/agent/client/shown-status.ts';
import type { ListedLock, LockReport } from '../../../src/agent/client/messages.ts';
import { durationText, numberText, timeText } from '../../shared/format.ts';
import { textsOf } from '../../shared/language.ts';
import { client, shownNow } from '../agent/live-cluster.ts';
import { usePolledAnswer } from '../agent/use-answer.ts';
import { EnglishDetail } from '../english-detail.tsx';
import { Problem } from '../problem.tsx';
import { memberHref } from '../route.ts';
import { useBounded } from '../use-bounded.tsx';
import { lockState } from './lock-state.ts';

const TEXTS = {
  en: {
    title: 'Locks',
    unavailable: "This node can't acquire locks.",
    idle: 'Locks have not been used yet.',
    blocked: "Locks can't be granted right now.",
    ready: 'Locks can be granted.',
    deserted: 'No member is running that could use locks.',
    unknown: "It's unknown whether locks can be granted.",
    referee: 'A referee (an external arbiter) decides which member grants locks.',
    leader: 'Leader',
    voters: 'Voters',
    blockers: 'Why locks are blocked',
    address: 'Address',
    reason: 'Reason',
    held: 'Holders and waiters',
    none: 'No locks are held.',
    lock: 'Lock',
    holder: 'Holder',
    since: 'Held since',
    age: (time: string) => `for ${time}`,
    untold: 'unknown',
    reserved: 'reserved until its lease expires',
    token: 'Token',
    waiters: 'Queue',
    more: (count: string) => `and ${count} more`,
  },
  zh: {
    title: '锁',
    unavailable: '本节点无法使用锁。',
    idle: '还没有使用过锁。',
    blocked: '目前无法授予任何锁。',
    ready: '可以授予锁。',
    deserted: '没有正在运行的成员可以使用锁。',
    unknown: '不知道目前能否授予锁。',
    referee: '由外部仲裁者决定谁来授予锁。',
    leader: '领导者',
    voters: '投票者',
    blockers: '阻塞所有锁的地址',
    address: '地址',
    reason: '原因',
    held: '持有者和等待者',
    none: '没有锁被持有。',
    lock: '锁',
    holder: '持有者',
    since: '获得时间',
    age: (time: string) => `已持有 ${time}`,
    untold: '未知',
    reserved: '保留至租约到期',
    token: '防护令牌',
    waiters: '等待者（按顺序）',
    more: (count: string) => `另有 ${count} 个`,
  },
};

export function LocksPage(): JSX.Element {
  const texts = textsOf(TEXTS);
  const { value: report, isStale, problem } = usePolledAnswer(async () => client.locks());
  return (
    <main tabIndex={-1} class="locks">
      <Problem error={problem} />
      {report !== undefined && <StatePanel report={report} isStale={isStale} />}
      {report !== undefined && report.blockers.length > 0 && <BlockerPanel report={report} />}
      {report?.locks && (
        <section class="panel">
          <h2>{texts.held}</h2>
          {report.locks.length === 0 ? (
            <p class="quiet">{texts.none}</p>
          ) : (
            <LockTable locks={report.locks} />
          )}
        </section>
      )}
    </main>
  );
}

function StatePanel({ report, isStale }: { report: LockReport; isStale: boolean }): JSX.Element {
  const texts = textsOf(TEXTS);
  const { blockers, leader, voters } = report;
  const state = isStale ? 'unknown' : lockState(report);
  const why = state !== report.state ? undefined : reasonBeside(blockers, report.why);
  return (
    <section class="panel">
      <h2>{texts.title}</h2>
      <div class={state === 'blocked' ? 'problem' : 'lock-state'}>
        {texts[state]} {why !== undefined && <EnglishDetail text={why} />}
      </div>
      {report.referee && <p class="quiet">{texts.referee}</p>}
      {(leader !== undefined || voters.length > 0) && (
        <dl class="facts">
          <div>
            <dt class="quiet">{texts.leader}</dt>
            <dd>
              <Members names={leader === undefined ? [] : [leader]} />
            </dd>
          </div>
          {voters.length > 0 && (
            <div class="voters">
              <dt class="quiet">{texts.voters}</dt>
              <dd>
                <Members names={voters} />
              </dd>
            </div>
          )}
        </dl>
      )}
    </section>
  );
}

function BlockerPanel({ report }: { report: LockReport }): JSX.Element {
  const texts = textsOf(TEXTS);
  const [blockers, more] = useBounded(report.blockers, NAMES_MAX);
  return (
    <section class="panel">
      <h2>{texts.blockers}</h2>
      <table class="entries">
        <thead>
          <tr>
            <th>{texts.address}</th>
            <th>{texts.reason}</th>
          </tr>
        </thead>
        <tbody>
          {blockers.map(({ address, reason }) => (
            <tr key={address}>
              <td class="address">{address}</td>
              <td>
                <EnglishDetail text={reason} />
              </td>
            </tr>
          ))}
        </tbody>
      </table>
      {more}
    </section>
  );
}

function LockTable({ locks }: { locks: readonly ListedLock[] }): JSX.Element {
  const texts = textsOf(TEXTS);
  const more = locks.length - LOCKS_SHOWN;
  return (
    <>
      <table class="entries">
        <thead>
          <tr>
            <th>{texts.lock}</th>
            <th>{texts.holder}</th>
            <th>{texts.since}</th>
            <th class="token">{texts.token}</th>
            <th>{texts.waiters}</th>
          </tr>
        </thead>
        <tbody>
          {shownLocks(locks, LOCKS_SHOWN).map(({ holder, name, since, token, waiters }) => (
            <tr key={name}>
              <td>
                <bdi>{name}</bdi>
              </td>
              <td>
                <Members names={[holder]} />
              </td>
              <td>{token === 0 ? texts.reserved : <HeldSince since={since} now={shownNow()} />}</td>
              <td class="token">
                <code>{token}</code>
              </td>
              <td>
                <Members names={waiters} />
              </td>
            </tr>
          ))}
        </tbody>
      </table>
      {more > 0 && <p class="quiet">{texts.more(numberText(more))}</p>}
    </>
  );
}

function HeldSince({ since, now }: { since: number | undefined; now: number }): JSX.Element {
  const texts = textsOf(TEXTS);
  if (since === undefined) return <span class="quiet">{texts.untold}</span>;
  return (
    <>
      <time>{timeText(since)}</time>{' '}
      <small class="quiet">{texts.age(durationText(now - since))}</small>
    </>
  );
}

/** Links to members. A member can wait more than once. */
function Members({ names }: { names: readonly string[] }): JSX.Element {
  const more = names.length - NAMES_MAX;
  return (
    <>
      {names.length === 0 && '–'}
      {names.slice(0, NAMES_MAX).map((name, i) => (
        <span key={i}>
          {i > 0 && ', '}
          <a href={memberHref(name)}>
            <bdi>{name}</bdi>
          </a>
        </span>
      ))}
      {more > 0 && ` ${textsOf(TEXTS).more(numberText(more))}`}
    </>
  );
}

/** More names than a person reads. */
const NAMES_MAX = 20;
