/** Pixels of a node in each of its states, made once and copied for each node. */
import { colour } from './theme.ts';

export const NODE_SHAPES = ['disc', 'ring', 'half', 'cross', 'bars', 'triangle', 'square'] as const;
export type NodeShape = (typeof NODE_SHAPES)[number];

/** How a state looks. Small nodes show only the colour. */
export interface NodeLook {
  readonly label: string;
  /** Name of a colour in theme.css. */
  readonly colour: string;
  readonly shape: NodeShape;
}

/** Below this diameter in pixels, shapes look alike. */
const SHAPES_FROM = 7;

export interface NodeSprites {
  /** Where the pixels are, relative to the centre. All states have the same. */
  readonly x: Int32Array;
  readonly y: Int32Array;
  /** Colour of each pixel, for each state. */
  readonly pixels: readonly Uint32Array[];
}

export function nodeSprites(looks: readonly NodeLook[], size: number): NodeSprites {
  const box = document.createElement('canvas');
  box.width = size;
  box.height = size;
  const context = box.getContext('2d', { willReadFrequently: true })!;
  const inside = pixelsInside(size);
  const half = Math.floor(size / 2);
  return {
    x: Int32Array.from(inside, (at) => (at % size) - half),
    y: Int32Array.from(inside, (at) => Math.floor(at / size) - half),
    pixels: looks.map((look) => {
      context.fillStyle = colour('panel');
      context.fillRect(0, 0, size, size);
      context.fillStyle = colour(look.colour);
      // A tiny ring is pale instead of hollow.
      const isPale = size < SHAPES_FROM && look.shape === 'ring';
      context.globalAlpha = isPale ? 0.35 : 1;
      if (size < SHAPES_FROM) context.fillRect(0, 0, size, size);
      else drawShape(context, look, size);
      context.globalAlpha = 1;
      const drawn = new Uint32Array(context.getImageData(0, 0, size, size).data.buffer);
      return Uint32Array.from(inside, (at) => drawn[at]!);
    }),
  };
}

/** Leaves out the corners, because those of neighbours overlap. */
function pixelsInside(size: number): number[] {
  const centre = (size - 1) / 2;
  const radius = size < SHAPES_FROM ? size : size / 2 + 0.5;
  return Array.from({ length: size * size }, (_, at) => at).filter(
    (at) => Math.hypot((at % size) - centre, Math.floor(at / size) - centre) <= radius,
  );
}

/** Draws a shape into a square that begins at 0, 0. */
export function drawShape(
  context: CanvasRenderingContext2D,
  look: Pick<NodeLook, 'colour' | 'shape'>,
  size: number,
): void {
  const line = Math.max(1.5, size / 7);
  context.fillStyle = colour(look.colour);
  context.strokeStyle = colour(look.colour);
  context.lineWidth = line;
  context.beginPath();
  if (look.shape === 'disc') context.arc(size / 2, size / 2, size / 2 - 0.5, 0, 2 * Math.PI);
  if (look.shape === 'ring' || look.shape === 'half') {
    context.arc(size / 2, size / 2, (size - line) / 2 - 0.5, 0, 2 * Math.PI);
  }
  if (look.shape === 'half') {
    context.stroke();
    context.beginPath();
    context.arc(size / 2, size / 2, size / 2 - 0.5, 0, Math.PI);
  }
  const [near, far] = [size * 0.18, size * 0.82];
  if (look.shape === 'cross') {
    context.lineWidth = line * 1.4;
    for (const [from, to] of [
      [near, far],
      [far, near],
    ] as const) {
      context.moveTo(near, from);
      context.lineTo(far, to);
    }
  }
  if (look.shape === 'bars') {
    context.rect(size * 0.2, near, size * 0.22, far - near);
    context.rect(size * 0.58, near, size * 0.22, far - near);
  }
  if (look.shape === 'square') context.rect(near, near, far - near, far - near);
  if (look.shape === 'triangle') {
    context.moveTo(size / 2, size * 0.06);
    context.lineTo(size * 0.92, size * 0.78);
    context.lineTo(size * 0.08, size * 0.78);
  }
  if (look.shape === 'ring' || look.shape === 'cross') context.stroke();
  else context.fill();
}
