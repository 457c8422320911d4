import { expect, test } from 'vitest';
import { untestedPages } from './samples.ts';
import { sourceOf } from './source.ts';

test('a page of the guide whose samples no test runs is found', () => {
  const sample = '# Title\n```js\nrun();\n```\n';
  const problems = untestedPages([
    sourceOf('test/manual/a.long.test.ts', "describePage('docs/guide/a.md', {});"),
    sourceOf('docs/guide/a.md', sample),
    sourceOf('docs/recipes/b.md', sample),
    sourceOf('docs/recipes/c.md', '```json\n{}\n```\n'),
    sourceOf('docs/reference/d.md', sample),
  ]);
  expect(problems).toMatchObject([{ path: 'docs/recipes/b.md', line: 2 }]);
});
