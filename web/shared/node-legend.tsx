import type { JSX } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import './node-field.css';
import { drawShape, type NodeLook } from './node-sprites.ts';
import { shade } from './theme.ts';

const SIZE = 14;

/** Explains the looks that nodes have, and says how many have them. Without counts, none has. */
export function NodeLegend({
  counts,
  looks,
}: {
  readonly looks: readonly NodeLook[];
  readonly counts: readonly number[] | undefined;
}): JSX.Element | null {
  if (counts === undefined) return null;
  return (
    <ul class="legend">
      {looks.map(
        (look, i) =>
          counts[i]! > 0 && (
            <li key={look.label}>
              <Symbol look={look} />
              {look.label}
              <b>{counts[i]!.toLocaleString('en')}</b>
            </li>
          ),
      )}
    </ul>
  );
}

function Symbol({ look }: { readonly look: NodeLook }): JSX.Element {
  const canvas = useRef<HTMLCanvasElement>(null);
  useLayoutEffect(() => {
    const context = canvas.current!.getContext('2d')!;
    context.setTransform(2, 0, 0, 2, 0, 0);
    context.clearRect(0, 0, SIZE, SIZE);
    drawShape(context, look, SIZE);
  }, [look, shade.value]);
  return <canvas ref={canvas} width={2 * SIZE} height={2 * SIZE} aria-hidden="true" />;
}
