import { computed, signal } from '@preact/signals';
import type { JSX } from 'preact';
import { numberText } from '../../shared/format.ts';
import { shownStatus } from '../../../src/agent/client/shown-status.ts';
import { textsOf } from '../../shared/language.ts';
import { access, members, ownName } from '../agent/live-cluster.ts';
import { DemoPanel } from '../demo/demo-panel.tsx';
import { latestLines } from '../events/event-line.ts';
import { EventList } from '../events/event-list.tsx';
import { StatusLabel } from '../status-mark.tsx';
import { STATUSES, type Status } from '../status.ts';
import { SearchField } from '../search-field.tsx';
import { ClusterPicture } from './cluster-picture.tsx';
import { HealthCards } from './health-cards.tsx';
import { MemberTable } from './member-table.tsx';
import { selectMembers, type Column, type Selection } from './select-members.ts';
import { TagFilter } from '../tag-filter.tsx';

const TEXTS = {
  en: {
    picture: 'Cluster',
    members: 'Members',
    search: 'Search',
    hint: 'Name, address or tag=value',
    none: 'No matching members. Try removing a search term or filter.',
    show: 'Show only',
    latest: 'Latest events',
    all: 'All events',
  },
  zh: {
    picture: '集群',
    members: '成员',
    search: '搜索',
    hint: '名称、地址或 标签=值',
    none: '没有符合条件的成员。请去掉一个词或筛选条件。',
    show: '只显示',
    latest: '最新事件',
    all: '所有事件',
  },
};

/** Number of events below the table. */
const LATEST = 6;

/** Kept while other pages are open. */
const selection = signal<Selection>({
  search: '',
  statuses: new Set(),
  tags: {},
  sort: 'status',
  isDescending: false,
});
const selected = computed(() => selectMembers(members.value, selection.value));

export function OverviewPage(): JSX.Element {
  const texts = textsOf(TEXTS);
  const { search, sort, isDescending } = selection.value;
  return (
    <main tabIndex={-1} class="overview">
      {access.value.isDemo === true && <DemoPanel />}
      <HealthCards />
      <section class="panel">
        <h2>{texts.picture}</h2>
        <ClusterPicture members={[...members.value.values()]} self={ownName()} />
      </section>
      <section class="panel">
        <h2>{texts.members}</h2>
        <div class="row">
          <SearchField
            label={texts.search}
            hint={texts.hint}
            value={search}
            onChange={(text) => select({ search: text })}
          />
          <StatusFilter />
        </div>
        <TagFilter
          items={selected.value}
          chosen={selection.value.tags}
          onChange={(tags) => select({ tags })}
        />
        <MemberTable
          members={selected.value}
          sort={sort}
          isDescending={isDescending}
          onSort={sortBy}
        />
        {selected.value.length === 0 && <p class="quiet">{texts.none}</p>}
        <h2 class="next">{texts.latest}</h2>
        <EventList lines={latestLines(LATEST)} />
        <a href="#/events">{texts.all}</a>
      </section>
    </main>
  );
}

/** Number of members in each status. A click shows only these. */
function StatusFilter(): JSX.Element {
  const { statuses } = selection.value;
  const counts = new Map<Status, number>();
  for (const status of Array.from(members.value.values(), shownStatus)) {
    counts.set(status, (counts.get(status) ?? 0) + 1);
  }
  const isShown = (status: Status): boolean =>
    counts.has(status) || statuses.has(status) || ALWAYS.has(status);
  return (
    <div class="row" role="group" aria-label={textsOf(TEXTS).show}>
      {STATUSES.filter(isShown).map((status) => (
        <button
          key={status}
          class="count"
          aria-pressed={statuses.has(status)}
          onClick={() => toggle(status)}
        >
          <b>{numberText(counts.get(status) ?? 0)}</b> <StatusLabel status={status} />
        </button>
      ))}
    </div>
  );
}

/** Shown even if no member has them. */
const ALWAYS: ReadonlySet<Status> = new Set(['alive', 'suspect', 'dead']);

function select(change: Partial<Selection>): void {
  selection.value = { ...selection.value, ...change };
}

function toggle(status: Status): void {
  const statuses = new Set(selection.value.statuses);
  if (!statuses.delete(status)) statuses.add(status);
  select({ statuses });
}

function sortBy(column: Column): void {
  const { sort, isDescending } = selection.value;
  select({ sort: column, isDescending: sort === column && !isDescending });
}
