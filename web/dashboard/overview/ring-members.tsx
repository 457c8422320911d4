import type { JSX } from 'preact';
import type { ListedMember } from '../../../src/agent/client/messages.ts';
import type { TagCounts } from '../../../src/agent/client/status/cluster-status.ts';
import { shownStatus } from '../../../src/agent/client/shown-status.ts';
import { durationText } from '../../shared/format.ts';
import { memberHref } from '../route.ts';
import { StatusShape, statusText } from '../status-mark.tsx';
import { tagValue } from './member-groups.ts';
import type { Place } from './picture-layout.ts';

/** Members with their names, which are level or point away from the centre. */
export function RingMembers(props: {
  places: readonly Place[];
  scale: number;
  isRadial: boolean;
  /** Level names have the values of these tags below them. */
  tags: readonly TagCounts[];
  failures: ReadonlyMap<string, number>;
}): JSX.Element {
  const { failures, isRadial, places, scale, tags } = props;
  return (
    <>
      {places.map(({ member, x, y }) => (
        <g
          key={member.name}
          class="placed"
          style={{ transform: `translate(${x.toFixed(1)}px, ${y.toFixed(1)}px)` }}
          onClick={() => (location.hash = memberHref(member.name))}
        >
          <title>{summaryOf(member)}</title>
          <g transform={`scale(${scale})`}>
            <StatusShape status={shownStatus(member)} />
            {failures.has(member.name) && <circle class="flapping" r={10} />}
          </g>
          {isRadial ? (
            <text
              class={x < 0 ? 'west' : 'east'}
              x={x < 0 ? -16 : 16}
              transform={`rotate(${(Math.atan(y / x) * 180) / Math.PI})`}
            >
              {shortName(member.name)}
            </text>
          ) : (
            <Label member={member} tags={tags} isAbove={y < 0} />
          )}
        </g>
      ))}
    </>
  );
}

/** Highlights a value whose members all failed, even if that could be chance. */
function Label(props: {
  member: ListedMember;
  tags: readonly TagCounts[];
  isAbove: boolean;
}): JSX.Element {
  const { isAbove, member, tags } = props;
  const notes = tags
    .slice(0, NOTES_MAX)
    .flatMap(({ key, values }) => values.filter(({ value }) => value === tagValue(member, key)));
  const top = isAbove ? -22 - notes.length * NOTE_HEIGHT : 32;
  return (
    <>
      <text y={top}>{shortName(member.name)}</text>
      {notes.map(({ alive, dead, value }, i) => (
        <text
          key={i}
          class={alive === 0 && dead > 1 ? 'note dead' : 'note'}
          y={top + (i + 1) * NOTE_HEIGHT}
        >
          {shortName(value)}
        </text>
      ))}
    </>
  );
}

export function summaryOf({ name, rttMs, ...member }: ListedMember): string {
  const rtt = rttMs === null ? '' : `, ${durationText(rttMs)}`;
  return `${name}: ${statusText(shownStatus(member))}${rtt}`;
}

function shortName(name: string): string {
  const letters = [...name];
  return letters.length <= NAME_LENGTH ? name : `${letters.slice(0, NAME_LENGTH - 1).join('')}…`;
}

const NAME_LENGTH = 14;
/** As many lines of this height as fit between the ring and the edge of the picture. */
const NOTES_MAX = 3;
const NOTE_HEIGHT = 15;
