import { useSignal } from '@preact/signals';
import type { JSX } from 'preact';
import { memberHref } from '../route.ts';
import { shownStatus } from '../../../src/agent/client/shown-status.ts';
import { STATUS_SHAPES } from '../status-mark.tsx';
import { STATUSES, type Status } from '../status.ts';
import { summaryOf } from './few-members.tsx';
import { HALF, type Place } from './picture-layout.ts';

/** Members as small marks: one drawing for each status, so that thousands are fast. */
export function ManyMembers({ places }: { places: readonly Place[] }): JSX.Element {
  const pointed = useSignal<string | undefined>(undefined);
  const found = places.find(({ member }) => member.name === pointed.value);
  return (
    <g
      class="many"
      onMouseMove={(event) => (pointed.value = nearest(places, event)?.member.name)}
      onMouseLeave={() => (pointed.value = undefined)}
      onClick={() => {
        if (pointed.value !== undefined) location.hash = memberHref(pointed.value);
      }}
    >
      <rect x={-HALF} y={-HALF} width={2 * HALF} height={2 * HALF} />
      <g transform={`scale(${SCALE})`}>
        {STATUSES.map((status) => (
          <path key={status} class={`mark ${status}`} d={outlines(places, status)} />
        ))}
      </g>
      {found !== undefined && (
        <text x={found.x} y={found.y + (found.y < 0 ? 18 : -9)}>
          {summaryOf(found.member)}
        </text>
      )}
    </g>
  );
}

function outlines(places: readonly Place[], status: Status): string {
  const shape = STATUS_SHAPES[status];
  const drawn = places.filter(({ member }) => shownStatus(member) === status);
  const at = (position: number): string => (position / SCALE).toFixed(1);
  return drawn.map(({ x, y }) => `M${at(x)} ${at(y)}${shape}`).join('');
}

/** Returns the place under the mouse; undefined if there is none. */
function nearest(places: readonly Place[], event: MouseEvent): Place | undefined {
  const { left, top, width } = (event.currentTarget as SVGGElement).getBoundingClientRect();
  const scale = (2 * HALF) / width;
  const [x, y] = [(event.clientX - left) * scale - HALF, (event.clientY - top) * scale - HALF];
  const distance = (place: Place): number => Math.hypot(place.x - x, place.y - y);
  const found = places.reduce<Place | undefined>((best, place) => {
    return best === undefined || distance(place) < distance(best) ? place : best;
  }, undefined);
  return found !== undefined && distance(found) < REACH ? found : undefined;
}

const SCALE = 0.6;
/** Distance from which the mouse finds a member. */
const REACH = 12;
