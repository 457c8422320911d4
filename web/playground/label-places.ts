/** Places the labels of a picture, so that none covers another. Lengths are CSS pixels. */

export type Point = readonly [x: number, y: number];

/** Centre and size of a label or node. */
export interface Box {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

export const LABEL_HEIGHT = 18;

/** Distances of a label from its node, with room for none to three labels between them. */
const GAPS = [4, 14, 24, 44, 64];
/** 24 directions in radians, turning alternately left and right. */
const TURNS = Array.from({ length: 24 }, (_, i) => (Math.PI / 12) * (i % 2 ? (i + 1) / 2 : -i / 2));

export class LabelPlaces {
  readonly #area: Pick<Box, 'width' | 'height'>;
  readonly #taken: Box[];

  constructor(area: Pick<Box, 'width' | 'height'>, obstacles: readonly Box[]) {
    this.#area = area;
    this.#taken = [...obstacles];
  }

  /** Takes the first free one of the centres, moved into the picture. Undefined: none is free. */
  take(wantedWidth: number, centres: readonly Point[]): Box | undefined {
    const [width, height] = [Math.min(wantedWidth, this.#area.width - 2), LABEL_HEIGHT];
    for (const [x, y] of centres) {
      const box = {
        x: inside(x, width, this.#area.width),
        y: inside(y, height, this.#area.height),
        width,
        height,
      };
      if (this.#taken.some((other) => gapBetween(box, other) < 1)) continue;
      this.#taken.push(box);
      return box;
    }
    return undefined;
  }
}

/**
 * Centres for a label that belongs to `own`, one of the `nodes`. First come those that touch it and
 * no other node, in the order of their angle to `outwards`. Then come those further away.
 */
export function centresAround(
  own: Box,
  nodes: readonly Box[],
  width: number,
  outwards: number,
): readonly Point[] {
  const boxes = GAPS.flatMap((gap) =>
    TURNS.map((turn): Box => {
      const [dx, dy] = [Math.cos(outwards + turn), Math.sin(outwards + turn)];
      const reach = Math.max(Math.abs(dx), Math.abs(dy));
      const x = own.x + (dx / reach) * ((own.width + width) / 2 + gap);
      const y = own.y + (dy / reach) * ((own.height + LABEL_HEIGHT) / 2 + gap);
      return { x, y, width, height: LABEL_HEIGHT };
    }),
  );
  const isClear = (box: Box): boolean =>
    nodes.every((node) => node === own || gapBetween(box, node) > gapBetween(box, own) + 2);
  return [...boxes.filter(isClear), ...boxes].map(({ x, y }) => [x, y]);
}

/** The point of a box that is nearest to another point. */
export function nearestIn({ height, width, x, y }: Box, [toX, toY]: Point): Point {
  return [
    Math.max(x - width / 2, Math.min(toX, x + width / 2)),
    Math.max(y - height / 2, Math.min(toY, y + height / 2)),
  ];
}

/** Negative if the boxes overlap. */
export function gapBetween(a: Box, b: Box): number {
  return Math.max(
    Math.abs(a.x - b.x) - (a.width + b.width) / 2,
    Math.abs(a.y - b.y) - (a.height + b.height) / 2,
  );
}

export function squareAt([x, y]: Point, size: number): Box {
  return { x, y, width: size, height: size };
}

function inside(centre: number, size: number, room: number): number {
  return Math.max(size / 2 + 1, Math.min(centre, room - size / 2 - 1));
}
