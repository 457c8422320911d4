import type { JSX } from 'preact';
import type { ListedMember } from '../../../src/agent/client/messages.ts';
import { shownStatus } from '../../../src/agent/client/shown-status.ts';
import { durationText } from '../../shared/format.ts';
import { memberHref } from '../route.ts';
import { StatusShape, statusText } from '../status-mark.tsx';
import type { Place } from './picture-layout.ts';

/** Members with their names, which are level or point away from the centre. */
export function FewMembers(props: {
  places: readonly Place[];
  scale: number;
  isRadial: boolean;
}): JSX.Element {
  const { isRadial, places, scale } = props;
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
            <text y={y < 0 ? -20 : 30}>{shortName(member.name)}</text>
          )}
        </g>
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
