import { expect, test } from 'vitest';
import { deadAnchors, unlistedPages } from './links.ts';
import { sourceOf } from './source.ts';

test('a link to a missing heading is found', () => {
  const problems = deadAnchors([
    sourceOf('docs/a.md', '# A\n[a](#a) [b](x/b.md#socketio-and-send)\n[c](#c)\n[d](x/b.md#d)'),
    sourceOf('docs/x/b.md', '## socket.io, and `send`\n```sh\n# d\n```\n'),
  ]);
  expect(problems.map(({ line }) => line)).toEqual([3, 4]);
});

test('a page that the index lacks is found', () => {
  const problems = unlistedPages([
    sourceOf('docs/README.md', '[a](x/a.md#top) [API](reference/api.md)'),
    sourceOf('docs/x/a.md', '[b](b.md)'),
    sourceOf('docs/x/b.md', ''),
    sourceOf('docs/reference/api.md', '[c](../api/c.md)'),
    sourceOf('docs/api/c.md', ''),
    sourceOf('docs/api/d.md', ''),
    sourceOf('CHANGELOG.md', ''),
  ]);
  expect(problems.map(({ path }) => path)).toEqual(['docs/x/b.md', 'docs/api/d.md']);
});
