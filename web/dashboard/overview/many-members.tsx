import { useSignal } from '@preact/signals';
import type { JSX } from 'preact';
import { memberHref } from '../route.ts';
import { shownStatus } from '../../../src/agent/client/shown-status.ts';
import { STATUS_SHAPES } from '../status-mark.tsx';
import { STATUSES, type Status } from '../status.ts';
import { summaryOf } from './few-members.tsx';
import { HALF, type Place } from './picture-layout.ts';

/** Members as small marks: one drawing for each status, so that thousands are fast. */
export function ManyMembers(props: { places: readonly Place[]; scale: number }): JSX.Element {
  const { places } = props;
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
      {STATUSES.map((status) => {
        // A failure must stand out among thousands of healthy members.
        const scale = status === 'alive' ? props.scale : Math.max(1, props.scale);
        return (
          <path
            key={status}
            class={`mark ${status}`}
            transform={`scale(${scale})`}
            d={outlines(places, status, scale)}
          />
        );
      })}
      {found !== undefined && <text>{summaryOf(found.member)}</text>}
    </g>
  );
}

function outlines(places: readonly Place[], status: Status, scale: number): string {
  const shape = STATUS_SHAPES[status];
  const drawn = places.filter(({ member }) => shownStatus(member) === status);
  const at = (position: number): string => (position / scale).toFixed(1);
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

/** Distance from which the mouse finds a member. */
const REACH = 12;
