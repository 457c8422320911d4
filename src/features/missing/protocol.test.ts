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
