/** Where each node of a picture stands: a ring for a few, a disc for many. */

export interface NodeLayout {
  /** Centres of the nodes. Their order runs from left to right, so halves stand side by side. */
  readonly x: Int32Array;
  readonly y: Int32Array;
  /** Diameter of a node. */
  readonly size: number;
}

/** Above this number, a ring has less room for a node than a disc. */
const RING_MAX = 24;

/** Places nodes in an area of this many pixels. */
export function placeNodes(count: number, width: number, height: number): NodeLayout {
  const { points, size } =
    count <= RING_MAX ? ring(count, Math.min(width, height) / 2) : honeycomb(count, width, height);
  return {
    x: Int32Array.from(points, ([x]) => Math.round(width / 2 + x)),
    y: Int32Array.from(points, ([, y]) => Math.round(height / 2 + y)),
    size: Math.max(1, Math.floor(size)),
  };
}

/** Places the first and the second half of the nodes with a gap between them. */
export function placeHalves(count: number, width: number, height: number): NodeLayout {
  const gap = Math.ceil(placeNodes(count, width, height).size * 0.7) + 2;
  const layout = placeNodes(count, width - 2 * gap, height);
  const half = Math.floor(count / 2);
  return { ...layout, x: layout.x.map((x, node) => (node < half ? x : x + 2 * gap)) };
}

/**
 * Places a few nodes on an ellipse, with room for packets between them and a name beside each.
 *
 * @param scale pixels in one CSS pixel
 */
export function placeNamed(
  count: number,
  width: number,
  height: number,
  scale: number,
): NodeLayout {
  const size = Math.ceil(Math.min(34 * scale, width / 9, height / 8));
  const b = (height - size) / 2 - NAME_HEIGHT * scale;
  const a = Math.min((width - size) / 2 - NAME_WIDTH * scale, 1.8 * b);
  // The first half stands on the left, the last node at the top, and none between the halves.
  const offset = count % 2 === 0 ? 0.5 : 0.75;
  const angles = Array.from(
    { length: count },
    (_, node) => (2 * Math.PI * (node + offset)) / count,
  );
  return {
    x: Int32Array.from(angles, (angle) => Math.round(width / 2 - Math.sin(angle) * a)),
    y: Int32Array.from(angles, (angle) => Math.round(height / 2 - Math.cos(angle) * b)),
    size,
  };
}

/** CSS pixels for a line of text and its distance from the node. */
const NAME_HEIGHT = 26;
/** The same for a name at the side of a node. */
const NAME_WIDTH = 30;

/** Returns the node at a point, or the nearest one if `reach` pixels or less are between. */
export function nodeAt(layout: NodeLayout, x: number, y: number, reach = 4): number | undefined {
  let nearest: number | undefined;
  let best = (layout.size / 2 + reach) ** 2;
  for (let node = 0; node < layout.x.length; node++) {
    const distance = (layout.x[node]! - x) ** 2 + (layout.y[node]! - y) ** 2;
    if (distance > best) continue;
    best = distance;
    nearest = node;
  }
  return nearest;
}

/** Returns the nearest node to the left (-1) or right (1). */
export function nodeBeside(layout: NodeLayout, node: number, dx: number): number {
  let found = node;
  let best = Infinity;
  for (let other = 0; other < layout.x.length; other++) {
    const ahead = (layout.x[other]! - layout.x[node]!) * dx;
    const aside = Math.abs(layout.y[other]! - layout.y[node]!);
    if (ahead <= 0 || aside > ahead * 2) continue;
    const distance = ahead + 2 * aside;
    if (distance >= best) continue;
    best = distance;
    found = other;
  }
  return found;
}

/** Returns the node of the row above (-1) or below (1) that is nearest to the column of `start`. */
export function nodeInNextRow(layout: NodeLayout, node: number, dy: number, start: number): number {
  const { size, x, y } = layout;
  const tolerance = size / 4; // Rounding can move the two nodes in a row of a ring apart.
  const ahead = (other: number): number => (y[other]! - y[node]!) * dy;
  const aside = (other: number): number => Math.abs(x[other]! - x[start]!);
  const candidates = [...x.keys()].filter((other) => ahead(other) > tolerance);
  const nearest = candidates.reduce((min, other) => Math.min(min, ahead(other)), Infinity);
  const row = candidates.filter((other) => ahead(other) <= nearest + tolerance);
  return row.toSorted((a, b) => aside(a) - aside(b))[0] ?? node;
}

type Point = readonly [x: number, y: number];
interface Points {
  readonly points: Point[];
  readonly size: number;
}

/** Begins below, then goes left, so that the first half stands on the left. */
function ring(count: number, radius: number): Points {
  const size = count === 1 ? radius : Math.min(radius / 3, (radius * 4) / count);
  const distance = count === 1 ? 0 : radius - size / 2;
  const points = Array.from({ length: count }, (_, i): Point => {
    const angle = (2 * Math.PI * (i + 0.5)) / count;
    return [-Math.sin(angle) * distance, Math.cos(angle) * distance];
  });
  return { points, size };
}

/** Takes the cells nearest to the centre, and makes them as large as the area allows. */
function honeycomb(count: number, width: number, height: number): Points {
  let cell = Math.ceil(Math.sqrt((Math.PI * width * height) / 4 / count / ROW));
  let cells = cellsInEllipse(cell, width, height);
  while (cells.length < count && cell > 1) cells = cellsInEllipse(--cell, width, height);

  const distance = ([x, y]: Point): number => (x / width) ** 2 + (y / height) ** 2;
  const limit = Float64Array.from(cells, distance).toSorted()[count - 1]!;
  let placesAtLimit = count - cells.filter((point) => distance(point) < limit).length;
  const points = cells.filter((point) => {
    const beyond = distance(point) - limit;
    return beyond < 0 || (beyond === 0 && placesAtLimit-- > 0);
  });
  return { points, size: cell > 4 ? cell * 0.78 : Math.max(cell - 1, Math.min(cell, 2)) };
}

/** Distance of two rows, if that of two cells in a row is 1. */
const ROW = Math.sqrt(3) / 2;

/** Returns the centres of all cells in an ellipse, from left to right. */
function cellsInEllipse(cell: number, width: number, height: number): Point[] {
  const row = Math.max(1, Math.round(cell * ROW));
  const [a, b] = [(width - cell) / 2, (height - cell) / 2];
  const points: Point[] = [];
  for (let column = -Math.ceil(a / cell); column * cell <= a; column++) {
    for (const parity of [0, 1]) {
      const x = column * cell + parity * Math.floor(cell / 2);
      if (Math.abs(x) > a) continue;
      const rows = Math.floor((b * Math.sqrt(1 - (x / a) ** 2)) / row);
      const first = -rows + (Math.abs(rows + parity) % 2);
      for (let j = first; j <= rows; j += 2) points.push([x, j * row]);
    }
  }
  return points;
}
