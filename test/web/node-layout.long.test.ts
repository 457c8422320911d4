import { expect, test } from 'vitest';
import {
  nodeAt,
  nodeBeside,
  nodeInNextRow,
  placeHalves,
  placeNodes,
} from '../../web/shared/node-layout.ts';

test.each([1, 2, 5, 24, 25, 100, 1000, 10_000, 50_000])(
  '%i nodes have their own place',
  (count) => {
    const [width, height] = [640, 500];
    const { x, y, size } = placeNodes(count, width, height);
    expect(x).toHaveLength(count);
    expect(new Set(Array.from(x, (at, node) => at * height + y[node]!)).size).toBe(count);
    const [left, right] = [Math.min(...x), Math.max(...x)];
    const [top, bottom] = [Math.min(...y), Math.max(...y)];
    expect(Math.min(left, top) - size / 2).toBeGreaterThanOrEqual(0);
    expect(right + size / 2).toBeLessThanOrEqual(width);
    expect(bottom + size / 2).toBeLessThanOrEqual(height);
    // Large enough to see, and not lost in an empty area.
    expect(count * size ** 2).toBeGreaterThan((width * height) / 25);
  },
);

test('the first half stands on the left', () => {
  for (const count of [6, 100, 20_000]) {
    const { x } = placeNodes(count, 500, 500);
    const half = count / 2;
    expect(Math.max(...x.slice(0, half))).toBeLessThanOrEqual(Math.min(...x.slice(half)));
  }
});

test('a point or an arrow key leads to a node', () => {
  const layout = placeNodes(100, 500, 500);
  const { x, y } = layout;
  for (let node = 0; node < 100; node++) expect(nodeAt(layout, x[node]!, y[node]!)).toBe(node);
  expect(nodeAt(layout, 0, 0)).toBeUndefined();

  let node = 0;
  for (let step = 0; step < 20; step++) node = nodeBeside(layout, node, 1);
  expect(x[node]).toBeGreaterThan(400); // The arrow crosses the picture, and ends at its side.
  expect(x[nodeBeside(layout, node, -1)]).toBeLessThan(x[node]!);
});

test.each([2, 15, 30, 1000])('a cut between the halves of %i nodes touches none', (count) => {
  const { size, x } = placeHalves(count, 600, 400);
  const half = Math.floor(count / 2);
  expect(Math.max(...x.slice(0, half)) + size / 2).toBeLessThan(299);
  expect(Math.min(...x.slice(half)) - size / 2).toBeGreaterThan(301);
});

test.each([6, 15, 24, 100, 1000])('up, up, down, down returns among %i nodes', (count) => {
  for (const layout of [placeNodes(count, 640, 501), placeHalves(count, 640, 501)]) {
    const paths = Array.from(layout.x, (_, start) => {
      const path = [start];
      for (const dy of [-1, -1, 1, 1]) path.push(nodeInNextRow(layout, path.at(-1)!, dy, start));
      return path;
    });
    const belowTop = paths.filter((path) => path[1] !== path[2]);
    expect(belowTop.length).toBeGreaterThanOrEqual(count / 3);
    for (const path of belowTop) expect(path).toEqual(path.toReversed());
  }
});
