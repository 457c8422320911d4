import { expect, test } from 'vitest';
import { Views } from './views.ts';

test('after a tag change, a list is wrong until it has the new tag', () => {
  const views = new Views(2);
  views.setListed(0, 1, true);
  views.setListed(1, 0, true);
  views.expect([[0, 1]], 1);
  expect(views.wrongLists).toBe(2);
  views.setListed(0, 1, true, 1);
  views.setListed(1, 0, true, 0);
  expect(views.wrongLists).toBe(1);
});

test('only the removal of a reachable member is a false failure', () => {
  const views = new Views(4);
  views.expect([[0, 1], [2]], 0);
  for (const isListed of [true, false, false])
    for (const member of [1, 2, 3]) views.setListed(0, member, isListed);
  expect(views.falseFailures).toBe(1);
});
