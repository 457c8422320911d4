import { useSignal } from '@preact/signals';
import type { JSX } from 'preact';
import { useEffect } from 'preact/hooks';
import { parseValue } from '../../../src/agent/client/parse-value.ts';
import { numberText } from '../../shared/format.ts';
import { textsOf } from '../../shared/language.ts';
import { access, client, connection } from '../agent/live-cluster.ts';
import { useAction } from '../agent/use-action.ts';
import { ConfirmedAction } from '../confirmed-action.tsx';
import { EntryTable } from '../member/entry-table.tsx';
import { Problem } from '../problem.tsx';
import { SearchField } from '../search-field.tsx';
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
    value: 'Value (string or JSON)',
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
    value: '值：文本或 JSON',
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
    // The stream of events reports a lost connection.
    if (isLive) followMap((found) => (entries.value = found), stop.signal).catch(() => {});
    return () => stop.abort();
  }, [isLive]);
  const all = [...(entries.value?.values() ?? [])];
  const word = search.value.toLowerCase();
  const found = all.filter(({ key }) => key.toLowerCase().includes(word));
  const mayWrite = access.value.role !== 'read';
  return (
    <main tabIndex={-1}>
      <section class="panel map">
        <h2>{texts.title}</h2>
        <p class="quiet">{texts.about}</p>
        {mayWrite && <WriteForm />}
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

function WriteForm(): JSX.Element {
  const texts = textsOf(TEXTS);
  const [key, value] = [useSignal(''), useSignal('')];
  const write = useAction(async () => {
    await client.set('map', key.value, parseValue(value.value));
    key.value = value.value = '';
  });
  const fields = [
    { label: texts.key, text: key },
    { label: texts.value, text: value },
  ];
  return (
    <form class="row" onSubmit={write.run}>
      {fields.map(({ label, text }) => (
        <label key={label}>
          {label}{' '}
          <input
            required={text === key}
            value={text.value}
            onInput={(event) => (text.value = event.currentTarget.value)}
          />
        </label>
      ))}
      <button disabled={write.isRunning}>{texts.write}</button>
      <Problem error={write.problem} />
    </form>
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
