import { useComputed, useSignal } from '@preact/signals';
import type { JSX } from 'preact';
import { numberText } from '../../shared/format.ts';
import { textsOf } from '../../shared/language.ts';
import { history, members, showData, showsData } from '../agent/live-cluster.ts';
import { matchesSearch } from '../search.ts';
import { SearchField } from '../search-field.tsx';
import { lines, type EventLine } from './event-line.ts';
import { EventList } from './event-list.tsx';

const TEXTS = {
  en: {
    title: 'Live events',
    search: 'Search',
    hint: 'Member, keyword or tag=value',
    data: 'State and map changes',
    pause: 'Pause',
    resume: 'Resume',
    waiting: (count: string) => `${count} new events are waiting`,
    none: "No events yet. They'll appear here as they happen.",
    noMatch: 'No matching events.',
    older: (count: string) =>
      `${count} older events are hidden. Search for a member to narrow the list.`,
  },
  zh: {
    title: '实时事件',
    search: '搜索',
    hint: '成员、词语或 标签=值',
    data: '状态数据和映射的更改',
    pause: '暂停',
    resume: '继续',
    waiting: (count: string) => `${count} 个新事件在等待`,
    none: '还没有事件。每个事件发生时都会显示在这里。',
    noMatch: '没有符合条件的事件。',
    older: (count: string) => `另有 ${count} 个较早的事件未显示。请搜索某个成员。`,
  },
};

export function EventsPage(): JSX.Element {
  const texts = textsOf(TEXTS);
  const search = useSignal('');
  /** Lines at the time of the pause. */
  const paused = useSignal<readonly EventLine[] | undefined>(undefined);
  const found = useComputed(() => {
    const all = paused.value ?? lines.value;
    return all.toReversed().filter(({ name = '', text }) => {
      return matchesSearch(search.value, `${name} ${text}`, members.value.get(name)?.tags);
    });
  });
  const waiting = lines.value.length - (paused.value?.length ?? 0);
  return (
    <main tabIndex={-1}>
      <section class="panel">
        <h2>{texts.title}</h2>
        <div class="row">
          <SearchField
            label={texts.search}
            hint={texts.hint}
            value={search.value}
            onChange={(text) => (search.value = text)}
          />
          <button
            aria-pressed={paused.value !== undefined}
            onClick={() => (paused.value = paused.value === undefined ? lines.value : undefined)}
          >
            {paused.value === undefined ? texts.pause : texts.resume}
          </button>
          <label>
            <input
              type="checkbox"
              checked={showsData.value}
              onChange={(event) => showData(event.currentTarget.checked)}
            />{' '}
            {texts.data}
          </label>
          {paused.value !== undefined && waiting > 0 && (
            <span class="quiet">{texts.waiting(numberText(waiting))}</span>
          )}
        </div>
        {history.value !== undefined && found.value.length === 0 && (
          <p class="quiet">{lines.value.length === 0 ? texts.none : texts.noMatch}</p>
        )}
        <EventList lines={found.value.slice(0, SHOWN_MAX)} />
        {found.value.length > SHOWN_MAX && (
          <p class="quiet">{texts.older(numberText(found.value.length - SHOWN_MAX))}</p>
        )}
      </section>
    </main>
  );
}

/** More rows than a person reads. */
const SHOWN_MAX = 300;
