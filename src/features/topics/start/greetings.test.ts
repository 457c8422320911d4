/** When the events that a seed lists in its greeting count as old. */
import { expect, test } from 'vitest';
import { admit, lastPage, newcomer } from '../../../../test/membership/joining-node.ts';

test.for([
  { from: 's1', afterMs: 500, hasListener: true, isOld: true },
  { from: 's1', afterMs: 1500, hasListener: true, isOld: false },
  { from: 's2', afterMs: 500, hasListener: true, isOld: false },
  { from: 's2', afterMs: 500, hasListener: false, isOld: true },
])('during the first sync through s1: %o', ({ from, afterMs, hasListener, isOld }) => {
  const node = newcomer();
  node.command((protocol, env) => protocol.startInitialSync(env));
  if (hasListener) node.command(({ topics }) => topics.emitPacks());
  admit(node);
  lastPage(node, 's1', 's2', 'p');
  node.run(afterMs);
  const ranges = [{ nodeId: node.info('p').nodeId, first: 1, last: 3 }];
  node.receive(from, { type: 'topic-digest', purpose: 'greeting', checksum: 1, ranges });
  expect(node.eventsOf('events-replaying')).toHaveLength(isOld ? 1 : 0);
});
