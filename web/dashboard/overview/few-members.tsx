import type { JSX } from 'preact';
import type { ListedMember } from '../../../src/agent/client/messages.ts';
import { shownStatus } from '../../../src/agent/client/shown-status.ts';
import { durationText } from '../../shared/format.ts';
import { memberHref } from '../route.ts';
import { StatusShape, statusText } from '../status-mark.tsx';
import type { Place } from './picture-layout.ts';

/** Members with their names, each connected to the agent. */
export function FewMembers({ places }: { places: readonly Place[] }): JSX.Element {
  return (
    <>
      {places.map(({ member, x, y }) => (
        <line key={member.name} class={`spoke ${member.status}`} x2={x} y2={y} />
      ))}
      {places.map(({ member, x, y }) => (
        <g
          key={member.name}
          class="placed"
          style={{ transform: `translate(${x.toFixed(1)}px, ${y.toFixed(1)}px)` }}
          onClick={() => (location.hash = memberHref(member.name))}
        >
          <title>{summaryOf(member)}</title>
          <StatusShape status={shownStatus(member)} />
          <text y={y < 0 ? -11 : 20}>{shortName(member.name)}</text>
        </g>
      ))}
    </>
  );
}

export function summaryOf({ name, rttMs, ...member }: ListedMember): string {
  const rtt = rttMs === null ? '' : `, ${durationText(rttMs)}`;
  return `${name}: ${statusText(shownStatus(member))}${rtt}`;
}

export function shortName(name: string): string {
  const letters = [...name];
  return letters.length <= NAME_LENGTH ? name : `${letters.slice(0, NAME_LENGTH - 1).join('')}…`;
}

const NAME_LENGTH = 14;
