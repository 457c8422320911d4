import { useSignal } from '@preact/signals';
import type { JSX } from 'preact';
import { useEffect } from 'preact/hooks';
import { numberText } from '../../shared/format.ts';
import { textsOf } from '../../shared/language.ts';
import { access, client, connection, streams } from '../agent/live-cluster.ts';
import { ConfirmedAction } from '../confirmed-action.tsx';
import { EntryTable } from '../member/entry-table.tsx';
import { matchesSearch } from '../search.ts';
import { SearchField } from '../search-field.tsx';
import { ValueForm } from '../value-form.tsx';
import { followMap, type Entries } from './follow-map.ts';

const TEXTS = {
  en: {
    title: 'Shared map',
    about: 'All members can read and write these keys.',
    search: 'Search',
    hint: 'Filter by key',
    none: 'The map is empty.',
    noMatch: 'No matching keys.',
    more: (count: string) => `${count} more keys are hidden. Search to narrow the list.`,
    key: 'Key',
    write: 'Write',
    delete: 'Delete',
    deleteAsk: (key: string) => `The key ${key} will be deleted for all members.`,
  },
  zh: {
    title: '共享映射',
    about: '所有成员都可以读写这些键。',
    search: '搜索',
    hint: '键的一部分',
    none: '映射是空的。',
    noMatch: '没有符合条件的键。',
    more: (count: string) => `另有 ${count} 个键未显示。请搜索某个键。`,
    key: '键',
    write: '写入',
    delete: '删除',
    deleteAsk: (key: string) => `将为所有成员删除键 ${key}。`,
  },
};

export function MapPage(): JSX.Element {
  const texts = textsOf(TEXTS);
  const search = useSignal('');
  const entries = useSignal<Entries | undefined>(undefined);
  const isLive = connection.value.state === 'live';
  useEffect(() => {
    const stop = new AbortController();
    const follow = async (signal: AbortSignal): Promise<void> =>
      followMap((found) => (entries.value = found), signal);
    if (isLive) void streams.keep(follow, stop.signal);
    return () => stop.abort();
  }, [isLive]);
  const all = entries.value ?? [];
  const found = all.filter(({ key }) => matchesSearch(search.value, key));
  const mayWrite = access.value.role !== 'read';
  return (
    <main tabIndex={-1}>
      <section class="panel map">
        <h2>{texts.title}</h2>
        <p class="quiet">{texts.about}</p>
        {mayWrite && (
          <ValueForm
            nameLabel={texts.key}
            buttonLabel={texts.write}
            send={async (key, value) => client.set('map', key, value)}
          />
        )}
        <div class="row">
          <SearchField
            label={texts.search}
            hint={texts.hint}
            value={search.value}
            onChange={(text) => (search.value = text)}
          />
        </div>
        {found.length > 0 && (
          <EntryTable
            entries={found.slice(0, SHOWN_MAX)}
            {...(mayWrite && { actions: (key: string) => <DeleteButton name={key} /> })}
          />
        )}
        <p class="quiet">
          {entries.value !== undefined && found.length === 0
            ? all.length === 0
              ? texts.none
              : texts.noMatch
            : found.length > SHOWN_MAX && texts.more(numberText(found.length - SHOWN_MAX))}
        </p>
      </section>
    </main>
  );
}

function DeleteButton({ name }: { name: string }): JSX.Element {
  const texts = textsOf(TEXTS);
  return (
    <ConfirmedAction
      isDangerous
      label={texts.delete}
      consequence={texts.deleteAsk(name)}
      send={async () => client.delete('map', name)}
    />
  );
}

/** More rows than a person reads. */
const SHOWN_MAX = 300;
