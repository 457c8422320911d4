/** What a new process fetches in the background and from whom. */
import { expect, test } from 'vitest';
import { IsolatedNode } from '../../../../test/support/isolated-node.ts';
import type { LogStart } from '../wire/messages.ts';

type Offer = Pick<LogStart, 'first' | 'last' | 'isCut'>;

/** Returns the first request of a node to which two members offer old events of one of them. */
function firstRequest(offers: { other: Offer; publisher: Offer }) {
  const node = new IsolatedNode().startAmong('publisher', 'other');
  const { nodeId } = node.info('publisher');
  for (const [name, offer] of Object.entries(offers)) {
    const ranges = [{ nodeId, first: offer.first, last: offer.last }];
    node.receive(name, { type: 'topic-digest', purpose: 'greeting', checksum: 1, ranges });
  }
  node.run(10_200); // The node asks other members only after it has waited for the publisher.
  for (const [name, offer] of Object.entries(offers)) {
    const starts = [{ ...offer, nodeId, oldTo: offer.last, ageMs: 60_000, unsureTo: 0 }];
    node.receive(name, { type: 'topic-starts', scope: 'all', starts });
  }
  node.run(500);
  const source = Object.keys(offers).find((name) => node.sentOf('topic-want', name).length > 0);
  return { source, from: node.sentOf('topic-want', source)[0]?.message.ranges[0]?.from };
}

test('a member that lags does not extend a replay beyond its limits', () => {
  const other = { first: 1, last: 60, isCut: false };
  const publisher = { first: 440, last: 600, isCut: true };
  expect(firstRequest({ other, publisher })).toEqual({ source: 'publisher', from: 440 });
});

test('a replay has the events that only its publisher has dropped', () => {
  const other = { first: 1, last: 600, isCut: false };
  const publisher = { first: 440, last: 600, isCut: false };
  expect(firstRequest({ other, publisher })).toEqual({ source: 'other', from: 1 });
});

test('a replay spares the publisher if another member has the events', () => {
  const all = { first: 1, last: 600, isCut: false };
  expect(firstRequest({ publisher: all, other: all }).source).toBe('other');
  expect(firstRequest({ other: all, publisher: all }).source).toBe('other');
});

test('old events are fetched if their start was assumed before a member named them', () => {
  const node = new IsolatedNode().startAmong('other');
  node.gossip('other', node.update('publisher', 'left'));
  const { nodeId } = node.info('publisher');
  const range = { nodeId, first: 1, last: 5 };
  node.receive('other', {
    type: 'topic-digest',
    purpose: 'greeting',
    checksum: 1,
    ranges: [range],
  });
  node.run(200_000); // Nobody answers, so the node gives these events up.
  node.clearEffects();
  const starts = [
    { nodeId, first: 6, last: 9, oldTo: 9, ageMs: 300_000, unsureTo: 0, isCut: false },
  ];
  node.receive('other', { type: 'topic-starts', scope: 'all', starts });
  node.run(500);
  expect(node.sentOf('topic-want')[0]?.message.ranges).toEqual([{ nodeId, from: 6, to: 9 }]);
});
