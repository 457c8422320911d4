/** Bugs of topics that the search has found, each reduced to one node. */
import { expect, test } from 'vitest';
import { IsolatedNode } from '../../../test/support/isolated-node.ts';
import { makePublishedEvent } from './events/published-event.ts';

const CONTENT = { topic: 't', key: '', format: 'bytes', body: Uint8Array.of(1) } as const;
const FIRST_EVENT = makePublishedEvent({ seq: 1, form: 'whole', ...CONTENT, trace: undefined });

/** A node that has run since before the first event of the member `b`. */
function subscriber() {
  const world = new IsolatedNode().startAmong('b', 'c');
  world.run(20_000);
  const { nodeId } = world.info('b');
  const announce = (by: string, first: number, last: number): void => {
    const ranges = [{ nodeId, first, last }];
    world.receive(by, { type: 'topic-digest', purpose: 'answer', checksum: 1, ranges });
  };
  const starts = [{ nodeId, first: 1, last: 1, oldTo: 0, ageMs: 0, unsureTo: 0, isCut: false }];
  world.receive('b', { type: 'topic-starts', scope: 'own', starts });
  const runs = [{ origin: { nodeId, name: 'b' }, events: [FIRST_EVENT] }];
  const sendFirstEvent = (): void => world.receive('b', { type: 'topic-page', ranges: [], runs });
  sendFirstEvent();
  world.clearEffects();
  return { world, announce, sendFirstEvent };
}

test('late pages of an earlier fetch cause no further fetches', () => {
  const { world, announce, sendFirstEvent } = subscriber();
  announce('b', 1, 100);
  world.run(10);
  for (let i = 0; i < 5; i++) {
    sendFirstEvent();
    world.run(10);
  }
  expect(world.sentOf('topic-want')).toHaveLength(1);
});

test('a late gap keeps the log of an ended publisher, so that it is reported once', () => {
  const { world, announce } = subscriber();
  world.gossip('c', world.update('b', 'left'));
  world.run(400_000);
  for (let i = 0; i < 110; i++) {
    announce('c', 5, 4);
    world.run(5000);
  }
  expect(world.eventsOf('events-missed')).toMatchObject([{ from: 2, to: 4 }]);
  expect(world.node.load.parts['publishers']).toBe(1);
});

test('a gap does not end the doubt about a publisher that was silent since the join', () => {
  const world = new IsolatedNode().startAmong('b', 'c');
  const { nodeId } = world.info('b');
  world.gossip('c', world.update('b', 'left'));
  world.command(({ topics }, env) => {
    topics.emitPacks();
    topics.start(env);
  });
  for (const last of [1, 4]) {
    const ranges = [{ nodeId, first: last + 1, last }];
    world.receive('c', { type: 'topic-digest', purpose: 'answer', checksum: 1, ranges });
    world.run(150_000);
  }
  const unsure = world.eventsOf('events-missed').filter(({ isUnsure }) => isUnsure);
  expect(unsure.map(({ to }) => to)).toEqual([1, 4]);
});

test('events that were in doubt are not reported again when they turn out to be lost', () => {
  const world = new IsolatedNode().startAmong('b', 'c');
  const { nodeId } = world.info('b');
  const announce = (first: number, last: number): void => {
    const ranges = [{ nodeId, first, last }];
    world.receive('c', { type: 'topic-digest', purpose: 'answer', checksum: 1, ranges });
    world.run(10);
  };
  const reply = (by: string, oldTo: number, ageMs: number): void => {
    const starts = [{ nodeId, first: 1, last: oldTo, oldTo, ageMs, unsureTo: 0, isCut: false }];
    world.receive(by, { type: 'topic-starts', scope: by === 'b' ? 'own' : 'all', starts });
    world.run(10);
  };
  world.run(6000);
  world.gossip('c', world.update('b', 'left'));
  announce(1, 1);
  reply('c', 1, 60_000);
  const runs = [{ origin: { nodeId, name: 'b' }, events: [FIRST_EVENT] }];
  world.receive('c', { type: 'topic-page', ranges: [], runs });
  expect(world.eventsOf('events-replayed')).toHaveLength(1);
  // The replay is complete before the publisher's slow replies put three more events in doubt.
  for (let i = 0; i < 3; i++) reply('b', 4, 0);
  announce(7, 6);
  world.run(150_000);
  expect(world.eventsOf('events-missed').filter(({ replayed }) => !replayed)).toMatchObject([
    { from: 2, to: 4, isUnsure: true },
    { from: 5, to: 6 },
  ]);
});
