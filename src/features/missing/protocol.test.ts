import { expect, test } from 'vitest';
import { IsolatedNode } from '../../../test/support/isolated-node.ts';
import { missingFeature } from './index.ts';

test.for([true, false])('a missing process is awaited only if it is earlier: %s', (isEarlier) => {
  const isolated = new IsolatedNode().start();
  const missing = isolated.node.feature(missingFeature);
  const address = isolated.address('a');
  const listed = [{ address, isEarlier, accepts: true }];
  isolated.command((_node, env) => missing.list(env, 'entries', listed));
  expect(missing.all).toMatchObject([{ address }]);
  expect(missing.isAwaited(isolated.env.now)).toBe(isEarlier);
});

test.for([
  { accepts: false, watched: 40 },
  { accepts: true, watched: 4 },
])('of 40 missing processes, $watched are watched if `accepts` is $accepts', (options) => {
  const { missing } = listForty(options.accepts);
  expect(missing.all).toHaveLength(40);
  expect(missing.watched.size).toBe(options.watched);
});

test('a long list of missing processes is updated once for many new members', () => {
  const { isolated, missing, names } = listForty(false);
  isolated.clearEffects();
  isolated.gossip('p0', ...names.map((name) => isolated.update(name)));
  isolated.run(1);
  expect(missing.all).toEqual([]);
  expect(isolated.eventsOf('missing-changed')).toHaveLength(1);
});

function listForty(accepts: boolean) {
  const isolated = new IsolatedNode().start();
  const missing = isolated.node.feature(missingFeature);
  const names = Array.from({ length: 40 }, (_, i) => `p${i}`);
  const listed = names.map((name) => ({
    address: isolated.address(name),
    isEarlier: true,
    accepts,
  }));
  isolated.command((_node, env) => missing.list(env, 'entries', listed));
  return { isolated, missing, names };
}
