/** Draws each run of equal tiles as one patterned shape, so large fleets cost no more. */
import type { JSX } from 'preact';
import { useRef, useState } from 'preact/hooks';
import { useSize } from '../../shared/use-size.ts';
import { STATUS_SHAPES } from '../status-mark.tsx';
import { LOOKS, type Look, type TileGroup } from './member-groups.ts';
import { summaryOf } from './ring-members.tsx';

/** `pitch` is the distance between tiles, in pixels. The page also needs `TilePatterns`. */
export function TileGrid({ group, pitch }: { group: TileGroup; pitch: number }): JSX.Element {
  const place = useRef<HTMLDivElement>(null);
  const columns = Math.max(1, Math.floor(useSize(place).width / pitch));
  const [pointed, point] = useState<number>();
  const member =
    pointed === undefined ? undefined : group.runs.flatMap(({ members }) => members)[pointed];
  const corner = (index: number): [x: number, y: number] => [
    (index % columns) * pitch,
    Math.floor(index / columns) * pitch,
  ];
  const width = columns * pitch;
  let end = 0;
  return (
    <div class="tile-grid" ref={place} aria-hidden="true" title={member && summaryOf(member)}>
      <svg
        width={width}
        height={Math.ceil(group.size / columns) * pitch}
        onMouseMove={({ offsetX, offsetY }) =>
          point(Math.floor(offsetY / pitch) * columns + Math.floor(offsetX / pitch))
        }
        onMouseLeave={() => point(undefined)}
      >
        {group.runs.map(({ look, members }) => {
          const [[x0, y0], [x1, y1]] = [corner(end), corner((end += members.length))];
          // The outline of a text selection: a partial row, full rows, and another partial row.
          const d =
            y0 === y1
              ? `M${x0} ${y0}H${x1}v${pitch}H${x0}z`
              : `M${x0} ${y0}H${width}V${y1}H${x1}v${pitch}H0V${y0 + pitch}H${x0}z`;
          return <path key={look} d={d} fill={`url(#tile-${look})`} />;
        })}
      </svg>
    </div>
  );
}

export function TilePatterns({ pitch }: { pitch: number }): JSX.Element {
  return (
    <svg class="spoken" aria-hidden="true">
      {LOOKS.map((look) => (
        <pattern
          key={look}
          id={`tile-${look}`}
          width={pitch}
          height={pitch}
          patternUnits="userSpaceOnUse"
        >
          <Tile look={look} size={pitch - Math.ceil(pitch / 10)} />
        </pattern>
      ))}
    </svg>
  );
}

export function Tile({ look, size }: { look: Look; size: number }): JSX.Element {
  return (
    <svg
      class={`tile ${look}`}
      width={size}
      height={size}
      viewBox="-12 -12 24 24"
      aria-hidden="true"
    >
      <rect x={-12} y={-12} width={24} height={24} rx={4} />
      {size >= SIGN_SIZE_MIN && <path d={`M0 0${SIGNS[look]}`} />}
    </svg>
  );
}

const SIGNS: Readonly<Record<Look, string>> = {
  ...STATUS_SHAPES,
  alive: '',
  flapping: 'm-2 -8h4v10h-4zm0 12h4v4h-4z',
  'long-dead': STATUS_SHAPES.dead,
};
/** Pixels. Smaller tiles have no room for a sign, and differ in brightness instead. */
const SIGN_SIZE_MIN = 8;
