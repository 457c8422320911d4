import { expect, test } from 'vitest';
import { BroadcastTree } from './broadcast-tree.ts';

test('the first link is the parent; each other link is pruned once', () => {
  const tree = new BroadcastTree();
  tree.handleNewPayload(3);
  expect([tree.handleDuplicate(1), tree.handleDuplicate(1), tree.handleDuplicate(3)]).toEqual([
    true,
    false,
    false,
  ]);
  tree.handleNewPayload(1); // One faster payload on a pruned link changes nothing.
  expect([tree.parent, tree.isUnpruned(1), tree.isUnpruned(3)]).toEqual([3, false, true]);
});

test('a faster new link becomes the parent, and the old one is pruned', () => {
  const tree = new BroadcastTree();
  tree.handleNewPayload(3);
  tree.handleNewPayload(5);
  expect([tree.parent, tree.handleDuplicate(3)]).toEqual([5, true]);
});

test('a graft makes a pruned link the parent', () => {
  const tree = new BroadcastTree();
  tree.handleNewPayload(0);
  tree.handleDuplicate(31);
  tree.graft(31);
  expect([tree.parent, tree.isUnpruned(31), tree.handleDuplicate(0)]).toEqual([31, true, true]);
});

test('the other side prunes and grafts a link', () => {
  const tree = new BroadcastTree();
  tree.setEager(31, false);
  expect([tree.isEager(31), tree.isEager(30)]).toEqual([false, true]);
  tree.setEager(31, true);
  expect(tree.isEager(31)).toBe(true);
});

test('without its parent a tree makes all links eager', () => {
  const tree = new BroadcastTree();
  tree.handleNewPayload(2);
  tree.handleDuplicate(0);
  tree.handleDuplicate(4);
  expect(tree.reset(4)).toBe(false);
  expect(tree.reset(2)).toBe(true);
  expect([tree.unpruneAll(), tree.isUnpruned(0), tree.parent]).toEqual([1, true, -1]);
});
