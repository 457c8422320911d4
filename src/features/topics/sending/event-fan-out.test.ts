/** The first event of a rare publisher, at a member that hears of it before it has it. */
import { expect, test } from 'vitest';
import { IsolatedNode } from '../../../../test/support/isolated-node.ts';
import { makePublishedEvent } from '../events/published-event.ts';

const SETTLED_MS = 11_000;
const FLOW = { type: 'topic-flow', number: 0, ack: undefined, pressure: 0, runs: [] } as const;

/** A node that has joined `ageMs` ago, and whose link to 'b' has announced the event of 'p'. */
function announced(ageMs: number): IsolatedNode {
  const node = new IsolatedNode({ fanOutMembersMin: 2 }).startAmong('p', 'b', 'c');
  node.run(ageMs);
  node.receive('b', { type: 'topic-link', step: 'urge', degree: 1 });
  node.receive('c', { type: 'topic-link', step: 'urge', degree: 1 });
  announce(node, 'b');
  node.run(1);
  return node;
}

function announce(node: IsolatedNode, from: string): void {
  const { nodeId } = node.info('p');
  node.receive(from, { ...FLOW, notes: [{ type: 'have', nodeId, first: 1, last: 1 }] });
}

function fanOut(node: IsolatedNode): void {
  const { nodeId } = node.info('p');
  const content = { topic: 't', key: '', format: 'bytes', body: new Uint8Array(1) } as const;
  const event = makePublishedEvent({ ...content, seq: 1, form: 'whole', trace: undefined });
  const runs = [{ origin: { nodeId, name: 'p' }, events: [event] }] as const;
  node.receive('p', { type: 'topic-fan-out', first: nodeId, last: nodeId, runs });
}

test('an event that its announcement has overtaken waits for no reply of the publisher', () => {
  const node = announced(SETTLED_MS);
  fanOut(node);
  expect(node.eventsOf('event-published')).toMatchObject([{ seq: 1, replayed: false }]);
  node.clearEffects();
  node.run(1000);
  expect(node.sentOf('topic-doubt')).toEqual([]);
});

test('a newcomer still waits for that reply, because the event may be old', () => {
  const node = announced(1000);
  fanOut(node);
  expect(node.eventsOf('event-published')).toEqual([]);
  expect(node.sentOf('topic-doubt', 'p')).toHaveLength(1);
});

test('a member that the tree has missed asks the publisher in two packets', () => {
  const node = announced(SETTLED_MS);
  expect(node.sentOf('topic-doubt', 'p')).toMatchObject([{ token: 0 }, { token: 0 }]);
});

test('a lost fetch is repeated over another link before the publisher is asked', () => {
  const node = announced(SETTLED_MS);
  const { nodeId } = node.info('p');
  const start = { nodeId, first: 1, last: 1, oldTo: 0, ageMs: 0, unsureTo: 0, isCut: false };
  node.receive('p', { type: 'topic-starts', scope: 'own', starts: [start] });
  announce(node, 'c');
  node.run(2100);
  const sources = node.sentOf('topic-want').map(({ to }) => to);
  expect(sources.slice(0, 3)).toEqual(['b', 'c', 'p'].map((name) => node.route(name)));
});
