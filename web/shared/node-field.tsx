import type { CSSProperties, JSX } from 'preact';
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import './node-field.css';
import {
  nodeAt,
  nodeBeside,
  nodeInNextRow,
  placeHalves,
  placeNamed,
  placeNodes,
  type NodeLayout,
} from './node-layout.ts';
import { NodePainter } from './node-painter.ts';
import type { NodeLook } from './node-sprites.ts';
import { shade } from './theme.ts';
import { useSize, type Size } from './use-size.ts';

export interface NodeFieldProps {
  /** What the picture shows, for screen readers. */
  readonly label: string;
  /** Index of a look for each node. A changed state needs a new array. */
  readonly states: Uint8Array;
  readonly looks: readonly NodeLook[];
  /** Pairs of nodes to connect. */
  readonly lines?: readonly number[];
  readonly selected?: number | undefined;
  /** True leaves a gap between the first and the second half of the nodes. */
  readonly isHalved?: boolean;
  /** True leaves room for names, which `overlay` draws. */
  readonly isNamed?: boolean;
  /** Replaces the built-in layouts. */
  readonly arrange?: typeof placeNamed;
  /** Draws over the nodes. */
  readonly overlay?: ((surface: Surface) => void) | undefined;
  /** Returns what a click does at a point of the overlay, if there is something. */
  readonly actionAt?: (x: number, y: number) => (() => void) | undefined;
  readonly onSelect?: (node: number | undefined) => void;
  /** Text about a node, shown beside it. */
  readonly describe?: (node: number) => string;
}

/** A canvas over the nodes. All lengths are CSS pixels. */
export interface Surface {
  readonly context: CanvasRenderingContext2D;
  readonly width: number;
  readonly height: number;
  readonly nodeRadius: number;
  readonly centreOf: (node: number) => readonly [x: number, y: number];
  /** Text about the named node under the mouse. The overlay finds room for it. */
  readonly hint: { readonly node: number; readonly text: string } | undefined;
}

/** 1 to 50,000 nodes as a picture. Mouse and arrow keys select a node. */
export function NodeField(props: NodeFieldProps): JSX.Element {
  const { describe, looks, overlay, selected, states } = props;
  const { isHalved = false, isNamed = false, lines = [] } = props;
  const place = useRef<HTMLDivElement>(null);
  const size = useSize(place);
  const { height, scale, width } = size;
  const arrange = props.arrange ?? (isNamed ? placeNamed : isHalved ? placeHalves : placeNodes);
  const layout = useMemo(
    () => arrange(states.length, width * scale, height * scale, scale),
    [states.length, width, height, scale, arrange],
  );
  const canvas = usePainter(layout, looks, states);

  const [hovered, pointer] = usePointer(layout, scale, props);
  const onKeyDown = useArrowKeys(layout, props);

  const marks = { selected, hovered };
  const described = isNamed ? undefined : (hovered ?? selected);
  const hasHint = isNamed && hovered !== undefined && hovered < states.length;
  const hint = hasHint && describe ? { node: hovered, text: describe(hovered) } : undefined;
  return (
    <div class="node-field" ref={place}>
      {lines.length > 0 && <NodeLines layout={layout} lines={lines} size={size} />}
      <canvas
        ref={canvas}
        width={width * scale}
        height={height * scale}
        tabIndex={0}
        role="application"
        aria-label={props.label}
        onKeyDown={onKeyDown}
        {...pointer}
      />
      {overlay !== undefined && <Overlay draw={overlay} hint={hint} layout={layout} size={size} />}
      {Object.entries(marks).map(
        ([kind, node]) =>
          node !== undefined &&
          node < states.length && (
            <span class={`node-mark ${kind}`} style={markAt(layout, node, scale)} />
          ),
      )}
      {described !== undefined && described < states.length && describe !== undefined && (
        <span class="node-text" style={textAt(layout, described, size)}>
          {describe(described)}
        </span>
      )}
      <span class="spoken" role="status">
        {selected === undefined || selected >= states.length ? '' : describe?.(selected)}
      </span>
    </div>
  );
}

function Overlay(props: {
  readonly hint: Surface['hint'];
  readonly draw: (surface: Surface) => void;
  readonly layout: NodeLayout;
  readonly size: Size;
}): JSX.Element {
  const { draw, hint, layout, size } = props;
  const { height, scale, width } = size;
  const canvas = useRef<HTMLCanvasElement>(null);
  useLayoutEffect(() => {
    const context = canvas.current!.getContext('2d')!;
    context.setTransform(scale, 0, 0, scale, 0, 0);
    context.clearRect(0, 0, width, height);
    const centreOf: Surface['centreOf'] = (node) => [
      layout.x[node]! / scale,
      layout.y[node]! / scale,
    ];
    draw({ context, width, height, nodeRadius: layout.size / scale / 2, centreOf, hint });
  }, [draw, hint?.text, layout, shade.value]);
  return <canvas ref={canvas} class="overlay" width={width * scale} height={height * scale} />;
}

/** Lines behind the nodes. */
function NodeLines(props: {
  readonly layout: NodeLayout;
  readonly lines: readonly number[];
  readonly size: Size;
}): JSX.Element {
  const { layout, lines, size } = props;
  const { height, scale, width } = size;
  const point = (node: number): string => `${layout.x[node]} ${layout.y[node]}`;
  const path = lines.map((node, i) => `${i % 2 === 0 ? 'M' : 'L'}${point(node)}`).join('');
  return (
    <svg aria-hidden="true" viewBox={`0 0 ${width * scale} ${height * scale}`}>
      <path d={path} />
    </svg>
  );
}

/** Returns the node under the mouse, and the handlers of the canvas. */
function usePointer(
  layout: NodeLayout,
  scale: number,
  { actionAt, onSelect }: NodeFieldProps,
): readonly [number | undefined, Record<string, (event: MouseEvent) => void>] {
  const [hovered, hover] = useState<number>();
  // What moves is elsewhere when the button rises, so the press decides.
  const pressed = useRef<(() => void) | undefined>(undefined);
  const nodeUnder = (event: MouseEvent, reach?: number): number | undefined =>
    nodeAt(layout, event.offsetX * scale, event.offsetY * scale, reach);
  const actionUnder = (event: MouseEvent): (() => void) | undefined => {
    const action = actionAt?.(event.offsetX, event.offsetY);
    return action && nodeUnder(event, 0) === undefined ? action : undefined;
  };
  return [
    hovered,
    {
      onPointerDown: (event) => (pressed.current = actionUnder(event)),
      onClick: (event) => (pressed.current ? pressed.current() : onSelect?.(nodeUnder(event))),
      onMouseMove(event) {
        const node = nodeUnder(event);
        hover(node);
        const isTarget = (node ?? actionUnder(event)) !== undefined;
        (event.currentTarget as HTMLElement).style.cursor = isTarget ? 'pointer' : '';
      },
      onMouseLeave: () => hover(undefined),
    },
  ];
}

const STEPS: Readonly<Record<string, readonly [dx: number, dy: number]>> = {
  ArrowLeft: [-1, 0],
  ArrowRight: [1, 0],
  ArrowUp: [0, -1],
  ArrowDown: [0, 1],
};

/** Moves the selection. Up and down keep the column in which they began, as in a text editor. */
function useArrowKeys(
  layout: NodeLayout,
  { onSelect, selected }: NodeFieldProps,
): (event: KeyboardEvent) => void {
  const column = useRef<{ readonly start: number; readonly end: number }>(null);
  const move = (node: number, dx: number, dy: number): number => {
    const start = column.current?.end === node ? column.current.start : node;
    const end = dy === 0 ? nodeBeside(layout, node, dx) : nodeInNextRow(layout, node, dy, start);
    column.current = dy === 0 ? null : { start, end };
    return end;
  };
  return (event) => {
    const step = STEPS[event.key];
    if (event.key === 'Escape') onSelect?.(undefined);
    if (step === undefined) return;
    event.preventDefault();
    onSelect?.(selected === undefined ? 0 : move(selected, ...step));
  };
}

/** Keeps a canvas up to date. */
function usePainter(
  layout: NodeLayout,
  looks: readonly NodeLook[],
  states: Uint8Array,
): { readonly current: HTMLCanvasElement | null } {
  const canvas = useRef<HTMLCanvasElement>(null);
  const painter = useRef<NodePainter>(null);
  useLayoutEffect(() => {
    painter.current = new NodePainter(canvas.current!, layout, looks);
  }, [layout, looks, shade.value]);
  useLayoutEffect(() => painter.current!.paint(states), [layout, looks, shade.value, states]);
  return canvas;
}

function markAt(layout: NodeLayout, node: number, scale: number): CSSProperties {
  const size = `${layout.size / scale + 6}px`;
  const [left, top] = [layout.x[node]! / scale, layout.y[node]! / scale];
  return { left: `${left}px`, top: `${top}px`, width: size, height: size };
}

/** Below the node, towards the middle of the picture. */
function textAt(layout: NodeLayout, node: number, { scale, width }: Size): CSSProperties {
  const left = layout.x[node]! / scale;
  return {
    left: `${left}px`,
    top: `${(layout.y[node]! + layout.size / 2) / scale + 6}px`,
    translate: `${-100 * (left / width)}%`,
  };
}
