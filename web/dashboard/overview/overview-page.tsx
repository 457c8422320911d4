import { computed, signal } from '@preact/signals';
import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { numberText } from '../../shared/format.ts';
import { shownStatus } from '../../../src/agent/client/shown-status.ts';
import { isLive } from '../../../src/membership/api/member.ts';
import { textsOf } from '../../shared/language.ts';
import { access, members, ownName } from '../agent/live-cluster.ts';
import { useSummary } from '../agent/use-summary.ts';
import { DemoPanel } from '../demo/demo-panel.tsx';
import { latestLines } from '../events/event-line.ts';
import { EventList } from '../events/event-list.tsx';
import { StatusLabel } from '../status-mark.tsx';
import { hasDeparted, STATUSES, stillFlapping, type Status } from '../status.ts';
import { SearchField } from '../search-field.tsx';
import { ClusterPicture } from './cluster-picture.tsx';
import { FleetTiles, groupName } from './fleet-tiles.tsx';
import { Headline } from './headline.tsx';
import { HealthCards, lockProblem, useLocks } from './health-cards.tsx';
import { MemberTable } from './member-table.tsx';
import './overview.css';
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
    clear: (group: string) => `Remove the filter ${group}`,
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
    clear: (group: string) => `取消筛选 ${group}`,
    latest: '最新事件',
    all: '所有事件',
  },
};

/** Number of events below the table. */
const LATEST = 6;
/** The ring has no room for more names. */
const RING_MAX = 50;

/** Kept while other pages are open. */
const selection = signal<Selection>({
  search: '',
  statuses: new Set(),
  tags: {},
  sort: 'status',
  isDescending: false,
});
const present = computed(() => [...members.value.values()].filter((each) => !hasDeparted(each)));

export function OverviewPage(): JSX.Element {
  const summary = useSummary();
  const locks = useLocks();
  const status = summary.value;
  const counts = (status ? stillFlapping(status) : []).map(
    ({ name, failures }) => [name, failures] as const,
  );
  // Keeps its identity between polls, so that the table isn't sorted again each time.
  const failures = useMemo(() => new Map(counts), [JSON.stringify(counts)]);
  return (
    <main tabIndex={-1} class="overview">
      {access.value.isDemo === true && <DemoPanel />}
      <Headline lockProblem={lockProblem(locks)} summary={summary} />
      <HealthCards locks={locks} summary={summary} />
      {present.value.length <= RING_MAX ? (
        <section class="panel ring" hidden={present.value.length === 0}>
          <h2>{textsOf(TEXTS).picture}</h2>
          <ClusterPicture
            members={present.value}
            self={ownName()}
            tags={(status?.tags ?? []).filter(({ values }) => values.length > 1)}
            failures={failures}
          />
        </section>
      ) : (
        status && (
          <FleetTiles
            members={present.value}
            status={status}
            selected={selection.value.group}
            onSelect={(group) => select({ group })}
          />
        )
      )}
      <MembersPanel failures={failures} />
    </main>
  );
}

function MembersPanel({ failures }: { failures: ReadonlyMap<string, number> }): JSX.Element {
  const texts = textsOf(TEXTS);
  const { group, search, sort, statuses, isDescending } = selection.value;
  const selected = selectMembers(members.value, selection.value, failures);
  return (
    <section class="panel">
      <div class="row">
        <h2>{texts.members}</h2>
        <SearchField
          label={texts.search}
          hint={texts.hint}
          value={search}
          onChange={(text) => select({ search: text })}
        />
        {group !== undefined && (
          <button
            class="main group-filter"
            aria-label={texts.clear(groupName(group))}
            onClick={() => select({ group: undefined })}
          >
            <bdi>{groupName(group)}</bdi> ✕
          </button>
        )}
        <StatusFilter />
      </div>
      <TagFilter
        items={statuses.size > 0 ? selected : selected.filter(isLive)}
        chosen={selection.value.tags}
        onChange={(tags) => select({ tags })}
      />
      <MemberTable
        members={selected}
        failures={failures}
        sort={sort}
        isDescending={isDescending}
        onSort={sortBy}
      />
      {selected.length === 0 && members.value.size > 0 && <p class="quiet">{texts.none}</p>}
      <h2 class="next">{texts.latest}</h2>
      <EventList lines={latestLines(LATEST)} />
      <a href="#/events">{texts.all}</a>
    </section>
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
