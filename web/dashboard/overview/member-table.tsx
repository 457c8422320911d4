import { useSignal } from '@preact/signals';
import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import type { ListedMember } from '../../../src/agent/client/messages.ts';
import { shownSince, shownStatus } from '../../../src/agent/client/shown-status.ts';
import { durationText } from '../../shared/format.ts';
import { textsOf } from '../../shared/language.ts';
import { shownNow } from '../agent/live-cluster.ts';
import { memberHref } from '../route.ts';
import { StatusLabel } from '../status-mark.tsx';
import { COLUMNS, tagsText, type Column } from './select-members.ts';

const TEXTS = {
  en: {
    name: 'Name',
    status: 'Status',
    rtt: 'Round trip',
    since: 'Since',
    address: 'Address',
    tags: 'Tags',
    members: 'Members',
    failures: (count: number) => `${count} failures`,
  },
  zh: {
    name: '名称',
    status: '状态',
    rtt: '往返时间',
    since: '持续时间',
    address: '地址',
    tags: '标签',
    members: '成员',
    failures: (count: number) => `故障 ${count} 次`,
  },
};

export interface MemberTableProps {
  readonly members: readonly ListedMember[];
  /** Failure counts of flapping members. */
  readonly failures: ReadonlyMap<string, number>;
  readonly sort: Column;
  readonly isDescending: boolean;
  readonly onSort: (column: Column) => void;
}

/** Draws only the rows in sight, so that thousands of members scroll smoothly. */
export function MemberTable({ members, ...props }: MemberTableProps): JSX.Element {
  // Numbers of rows, because they change less often than the position.
  const above = useSignal(0);
  const visible = useSignal(25);
  const first = Math.max(0, Math.min(above.value, members.length) - ROWS_AROUND);
  const shown = members.slice(first, above.value + visible.value + ROWS_AROUND);
  const now = useNow();
  return (
    <div
      class="table-place"
      tabIndex={0}
      role="region"
      aria-label={textsOf(TEXTS).members}
      onScroll={({ currentTarget: { scrollTop, clientHeight } }) => {
        above.value = Math.floor(scrollTop / ROW_HEIGHT);
        visible.value = Math.ceil(clientHeight / ROW_HEIGHT);
      }}
    >
      <table class="members" aria-rowcount={members.length + 1}>
        <TableHead {...props} />
        <tbody>
          <Gap rows={first} />
          {shown.map((member, i) => (
            <MemberRow
              key={member.name}
              member={member}
              failures={props.failures.get(member.name)}
              now={now}
              index={first + i + 2}
            />
          ))}
          <Gap rows={members.length - first - shown.length} />
        </tbody>
      </table>
    </div>
  );
}

/** Renders every second, so that ages advance in a calm cluster too. */
function useNow(): number {
  const [, setTicks] = useState(0);
  useEffect(() => {
    const timer = setInterval(() => setTicks((ticks) => ticks + 1), 1000);
    return () => clearInterval(timer);
  }, []);
  return shownNow();
}

function TableHead(props: Omit<MemberTableProps, 'members'>): JSX.Element {
  const { sort, isDescending, onSort } = props;
  const direction = isDescending ? 'descending' : 'ascending';
  return (
    <thead>
      <tr aria-rowindex={1}>
        {COLUMNS.map((column) => (
          <th key={column} class={column} aria-sort={sort === column ? direction : 'none'}>
            <button onClick={() => onSort(column)}>{textsOf(TEXTS)[column]}</button>
          </th>
        ))}
      </tr>
    </thead>
  );
}

function MemberRow(props: {
  member: ListedMember;
  failures: number | undefined;
  now: number;
  index: number;
}): JSX.Element {
  const { name, address, rttMs, tags } = props.member;
  const since = shownSince(props.member);
  const tagged = tagsText(tags).slice(0, TAGS_MAX);
  return (
    <tr aria-rowindex={props.index}>
      <td class="name" title={name}>
        <a href={memberHref(name)}>
          <bdi>{name}</bdi>
        </a>
      </td>
      <td class="status">
        <StatusLabel status={shownStatus(props.member)} />
        {props.failures !== undefined && (
          <small class="flapping">{textsOf(TEXTS).failures(props.failures)}</small>
        )}
      </td>
      <td class="rtt">{rttMs === null ? '–' : durationText(rttMs)}</td>
      <td class="since">{since === null ? '–' : durationText(props.now - since)}</td>
      <td class="address">{address}</td>
      <td class="tags" title={tagged}>
        <bdi class="tag-list">{tagged}</bdi>
      </td>
    </tr>
  );
}

/** Takes the place of rows out of sight. */
function Gap({ rows }: { rows: number }): JSX.Element | null {
  if (rows <= 0) return null;
  return <tr aria-hidden="true" style={{ height: `${rows * ROW_HEIGHT}px` }} />;
}

/** Pixels, as in dashboard.css. */
const ROW_HEIGHT = 34;
/** Rows above and below the visible ones, so that a short scroll shows no gap. */
const ROWS_AROUND = 12;
/** The member's own page shows longer tags. */
const TAGS_MAX = 500;
