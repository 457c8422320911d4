import { expect, test } from 'vitest';
import { IsolatedNode } from '../../../test/support/isolated-node.ts';
import { HELLO_SEQ } from '../../membership/wire/sequence-numbers.ts';

/** Sends to members whose channels never reply. Counts the hellos to them in 3 s. */
function hellos(silent: number, delayMs: number): number {
  const names = Array.from({ length: silent }, (_, i) => `m${i}`);
  const isolated = new IsolatedNode().startAmong(...names);
  isolated.setDelay(delayMs);
  for (const [i, to] of names.entries()) {
    isolated.responsive.delete(to);
    const request = { id: 1 + i, to, name: 'n', payload: new Uint8Array(1), timeoutMs: 5000 };
    isolated.command((node, env) => node.direct.send(env, request));
  }
  isolated.run(3000);
  const peers = names.map((name) => isolated.route(name));
  return isolated.sent.filter(
    ({ to, message }) => peers.includes(to) && message.type === 'ping' && message.seq === HELLO_SEQ,
  ).length;
}

test('an overloaded node backs off if all its channels look silent', () => {
  expect(hellos(47, 400)).toBeLessThan(hellos(47, 0) / 3);
});

test('an overloaded node asks a single silent member at the usual rate', () => {
  expect(hellos(1, 0)).toBeGreaterThan(10);
  expect(hellos(1, 400)).toBe(hellos(1, 0));
});
