import { expect, test } from 'vitest';
import type { Request } from '../contract/messages.ts';
import { Client } from './client.ts';

test('calls and releases reach the leader, although another one was named meanwhile', () => {
  const [leader, earlier] = ['a', 'b'].map((nodeId) => ({ nodeId, address: `${nodeId}:7946` }));
  const sent: Request[] = [];
  const send = (_env: unknown, _to: unknown, request: Request) => sent.push(request);
  const node = { term: 1, leader, isLeaving: false, send };
  const env = { now: 0, after() {}, emit() {} } as never;
  const client = new Client(node as never);
  client.acquire(env, { id: 1, names: ['x'], ifAvailable: false });
  client.advance(env, true, Infinity);
  node.leader = earlier;
  client.release(env, 1);
  client.acquire(env, { id: 2, names: ['y'], ifAvailable: false });
  node.leader = leader;
  client.advance(env, true, Infinity);
  expect(sent.at(-1)!.parcel.items.slice(-2)).toMatchObject([
    { type: 'release', call: 1 },
    { type: 'acquire', call: 2 },
  ]);
});
