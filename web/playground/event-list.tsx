import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import type { LogEntry } from '../../src/lab/playground/event-log.ts';
import { ownTermOf } from '../../src/lab/playground/packet-words.ts';
import { textsOf } from '../shared/language.ts';
import { shownRuns, type ShownRun } from './playground.ts';
import { wordingOf } from './row-table.tsx';
import { runTitle } from './titles.ts';

const TEXTS = {
  en: {
    title: 'What the nodes learn, newest first',
    news: ({ node }: LogEntry) => `${node} gets the update`,
    alive: ({ about, node }: LogEntry) => `${node} marks ${about} as alive`,
    suspect: ({ about, node }: LogEntry) => `${node} suspects ${about}`,
    dead: ({ about, isOwn, node }: LogEntry) =>
      isOwn ? `${node} declares ${about} dead` : `${node} marks ${about} as dead`,
    'vote-request': ({ node }: LogEntry) => `${node} requests votes`,
    vote: ({ about, node }: LogEntry) => `${node} votes for ${about}`,
    promoted: ({ node }: LogEntry) => `${node} is elected master`,
    keys: ({ about, node }: LogEntry) => `${node} has ${about} keys`,
    merged: ({ about, node }: LogEntry) => `${node} has ${about}`,
    decided: ({ about, node }: LogEntry) =>
      about === 'waits' ? `${node} requests a lock` : `${node} gets its lock`,
    slotOwner: ({ about, node }: LogEntry) => `${node} learns that the slot belongs to ${about}`,
    health: ({ about, node }: LogEntry) =>
      `${node} learns that the service is ${about === 'fails' ? 'failing' : 'healthy'}`,
    marks: ({ about, node }: LogEntry, term: string) => `${node} marks ${about} as ${term}`,
    from: (name: string) => ` (via ${name})`,
  },
  zh: {
    title: '节点得知的事（最新的在前）',
    news: ({ node }: LogEntry) => `${node} 获知消息`,
    alive: ({ about, node }: LogEntry) => `${node} 将 ${about} 记为在线`,
    suspect: ({ about, node }: LogEntry) => `${node} 怀疑 ${about}`,
    dead: ({ about, isOwn, node }: LogEntry) =>
      isOwn ? `${node} 判定 ${about} 死亡` : `${node} 将 ${about} 记为死亡`,
    'vote-request': ({ node }: LogEntry) => `${node} 请求投票`,
    vote: ({ about, node }: LogEntry) => `${node} 投票给 ${about}`,
    promoted: ({ node }: LogEntry) => `${node} 当选主节点`,
    keys: ({ about, node }: LogEntry) => `${node} 已有 ${about} 个键`,
    merged: ({ about, node }: LogEntry) => `${node} 的值变为 ${about}`,
    decided: ({ about, node }: LogEntry) => `${node} ${about === 'waits' ? '申请锁' : '拿到了锁'}`,
    slotOwner: ({ about, node }: LogEntry) => `${node} 得知槽归 ${about} 所有`,
    health: ({ about, node }: LogEntry) =>
      `${node} 得知服务${about === 'fails' ? '出了故障' : '正常'}`,
    marks: ({ about, node }: LogEntry, term: string) => `${node} 将 ${about} 标记为 ${term}`,
    from: (name: string) => `（来自 ${name}）`,
  },
};

function entryText(entry: LogEntry, run: ShownRun): string {
  const texts = textsOf(TEXTS);
  const term = ownTermOf(entry.type, wordingOf(run));
  return term === undefined ? texts[entry.type](entry) : texts.marks(entry, term);
}

/** What nodes have learned up to the shown moment, the newest first. */
export function EventList(): JSX.Element {
  const texts = textsOf(TEXTS);
  const runs = shownRuns.value;
  const logs = runs.map(({ session }) => session.frame.value.log);
  const version = JSON.stringify(logs.map((log) => [log.length, log.at(-1)]));
  return useMemo(() => {
    const entries = logs.flatMap((log, i) => log.map((entry) => ({ entry, run: runs[i]! })));
    const newestFirst = entries.toSorted((a, b) => a.entry.atMs - b.entry.atMs).toReversed();
    return (
      <>
        {entries.length > 0 && <h3>{texts.title}</h3>}
        <ol class="events">
          {newestFirst.map(({ entry, run }, i) => (
            <li key={i}>
              {(entry.atMs / 1000).toFixed(2)} s{runs.length > 1 && `, ${runTitle(run)}`}:{' '}
              <span class={`is-${entry.type} ${entry.isOwn ? 'own' : ''}`}>
                {entryText(entry, run)}
              </span>
              {entry.from !== undefined && <span class="quiet">{texts.from(entry.from)}</span>}
            </li>
          ))}
        </ol>
      </>
    );
  }, [version, runs, texts]);
}
