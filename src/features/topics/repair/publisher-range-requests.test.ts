import { expect, test } from 'vitest';
import { IsolatedNode } from '../../../../test/support/isolated-node.ts';

test('a publisher reports its events to a member that asks', () => {
  const node = new IsolatedNode().startAmong('b');
  node.receive('b', { type: 'topic-doubt', scope: 'range' });
  node.command(({ topics }, env) =>
    topics.publish(env, { topic: 't', body: new Uint8Array(1), format: 'bytes' }),
  );
  node.receive('b', { type: 'topic-doubt', scope: 'range' });
  expect(node.sentOf('topic-word', 'b').map(({ message }) => message)).toEqual([
    { type: 'topic-word', first: 1, last: 0 },
    { type: 'topic-word', first: 1, last: 1 },
  ]);
});

test('a gap is reported as soon as the publisher reports that it has deleted the events', () => {
  const node = new IsolatedNode().startAmong('b');
  const { nodeId } = node.info('b');
  const ranges = [{ nodeId, first: 5, last: 9 }];
  node.receive('b', { type: 'topic-digest', purpose: 'answer', checksum: 1, ranges });
  const starts = [{ ...ranges[0]!, oldTo: 0, ageMs: 0, unsureTo: 0, isCut: false }];
  node.receive('b', { type: 'topic-starts', scope: 'own', starts });
  node.run(1000);
  expect(node.sentOf('topic-doubt', 'b')).not.toEqual([]);
  expect(node.eventsOf('events-missed')).toEqual([]);
  node.receive('b', { type: 'topic-word', first: 5, last: 9 });
  node.run(1);
  const origin = { nodeId, name: 'b' };
  expect(node.eventsOf('events-missed')).toEqual([
    { type: 'events-missed', origin, from: 1, to: 4, replayed: false },
  ]);
});
