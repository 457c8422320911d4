/** A large cluster as one tile per member, grouped by a tag. */
import { signal } from '@preact/signals';
import type { JSX } from 'preact';
import { useMemo, useRef } from 'preact/hooks';
import type { ListedMember } from '../../../src/agent/client/messages.ts';
import type { ClusterStatus } from '../../../src/agent/client/status/cluster-status.ts';
import { numberText } from '../../shared/format.ts';
import { textsOf } from '../../shared/language.ts';
import { useSize } from '../../shared/use-size.ts';
import { shownNow } from '../agent/live-cluster.ts';
import { statusText } from '../status-mark.tsx';
import { groupMembers, looksIn } from './member-groups.ts';
import type { GroupFilter, Look, TileGroup } from './member-groups.ts';
import { Tile, TileGrid, TilePatterns } from './tile-grid.tsx';

const TEXTS = {
  en: {
    title: 'Cluster',
    about: 'One tile per member. Click a group to filter the table.',
    untagged: 'One tile per member. Set tags such as zone or version to group them.',
    groupBy: 'Group by',
    automatic: (key = 'nothing') => `${key} (automatic)`,
    all: 'All members',
    without: (key: string) => `No ${key} tag`,
    others: (count: string) => `${count} other values`,
    flapping: 'failing repeatedly',
    'long-dead': 'failed earlier',
  },
  zh: {
    title: '集群',
    about: '每个方块代表一个成员。点击分组可筛选表格。',
    untagged: '每个方块代表一个成员。设置可用区、版本等标签即可分组。',
    groupBy: '分组依据',
    automatic: (key = '不分组') => `${key}（自动）`,
    all: '所有成员',
    without: (key: string) => `没有 ${key} 标签`,
    others: (count: string) => `其他 ${count} 个值`,
    flapping: '反复故障',
    'long-dead': '早先故障',
  },
};

/** Overrides the summary's choice of tag. Kept while other pages are open. */
const chosenKey = signal<string | undefined>(undefined);

export function FleetTiles(props: {
  members: readonly ListedMember[];
  status: ClusterStatus;
  selected: GroupFilter | undefined;
  onSelect: (group: GroupFilter | undefined) => void;
}): JSX.Element {
  const { members, onSelect, selected, status } = props;
  const texts = textsOf(TEXTS);
  const automatic = status.tags[0]?.key;
  const key = chosenKey.value ?? automatic;
  const keys = useMemo(() => tagKeys(members), [members]);
  const groups = groupMembers(members, key, looksIn(members, status, shownNow()));
  const place = useRef<HTMLDivElement>(null);
  const fitting = Math.round(Math.sqrt((useSize(place).width * HEIGHT) / members.length));
  const pitch = Math.max(PITCH_MIN, Math.min(fitting, PITCH_MAX));
  return (
    <section class="panel fleet">
      <div class="row">
        <h2>{texts.title}</h2>
        <span class="quiet">{keys.length === 0 ? texts.untagged : texts.about}</span>
        {keys.length > 0 && (
          <KeyChoice keys={[...status.tags.map((tag) => tag.key), ...keys]} automatic={automatic} />
        )}
      </div>
      <TilePatterns pitch={pitch} />
      <div class="groups" ref={place}>
        {groups.map((group) => {
          const isPressed = selected !== undefined && idOf(selected) === idOf(group);
          return (
            <button
              key={idOf(group)}
              class={`group ${group.runs[0]!.look}`}
              // Widths follow sizes, so that the groups in a row are about equally tall.
              style={{ flex: `${group.size} 1 ${(BASIS_PERCENT * group.size) / members.length}%` }}
              aria-pressed={isPressed}
              onClick={() => onSelect(isPressed ? undefined : group)}
            >
              <GroupLabel group={group} />
              <TileGrid group={group} pitch={pitch} />
            </button>
          );
        })}
      </div>
    </section>
  );
}

export function groupName({ key, values }: GroupFilter): string {
  const texts = textsOf(TEXTS);
  if (key === undefined) return texts.all;
  if (values.length > 1) return texts.others(numberText(values.length));
  return values[0] === undefined ? texts.without(key) : `${key}=${values[0]}`;
}

export function lookText(look: Look): string {
  return look === 'flapping' || look === 'long-dead' ? textsOf(TEXTS)[look] : statusText(look);
}

function KeyChoice(props: { keys: readonly string[]; automatic: string | undefined }): JSX.Element {
  const texts = textsOf(TEXTS);
  const chosen = chosenKey.value;
  const offered = new Set(chosen === undefined ? props.keys : [chosen, ...props.keys]);
  const keys = [...offered].slice(0, KEYS_MAX).sort();
  return (
    <label>
      {texts.groupBy}{' '}
      <select onChange={(event) => (chosenKey.value = keys[event.currentTarget.selectedIndex - 1])}>
        <option selected={chosen === undefined}>{texts.automatic(props.automatic)}</option>
        {keys.map((key) => (
          <option key={key} selected={key === chosen}>
            {key}
          </option>
        ))}
      </select>
    </label>
  );
}

/** The counts double as the legend. */
function GroupLabel({ group }: { group: TileGroup }): JSX.Element {
  const name = groupName(group);
  return (
    <span class="group-label">
      <bdi title={name}>{name}</bdi>
      <span class="group-counts">
        {group.runs.map(({ look, members }) => (
          <span key={look} class={look}>
            <Tile look={look} size={12} /> {numberText(members.length)} {lookText(look)}
          </span>
        ))}
      </span>
    </span>
  );
}

function tagKeys(members: readonly ListedMember[]): string[] {
  const keys = new Set<string>();
  for (const { tags } of members) for (const key of Object.keys(tags)) keys.add(key);
  return [...keys];
}

function idOf({ key, values }: GroupFilter): string {
  return JSON.stringify(values.length > 1 ? [key] : [key, ...values]);
}

/** Target height of the tiles in pixels, which keeps the top of the table in view on a laptop. */
const HEIGHT = 145;
/** Pixels. Smaller tiles blur together, and larger ones look like buttons. */
const PITCH_MIN = 4;
const PITCH_MAX = 26;
/** Leaves room in a row for gaps, and for small groups, which have a minimum width. */
const BASIS_PERCENT = 70;
/** Bounds the menu if every member has different tag keys. */
const KEYS_MAX = 200;
