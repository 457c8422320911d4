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
