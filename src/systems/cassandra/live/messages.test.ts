import { expect, test } from 'vitest';
import { encodeEmptySyn } from './gossip-states.ts';
import { encodeMessage, Verb } from './messages.ts';

test('the question is the one that Cassandra 4.1 and 5.0 have answered', () => {
  const payload = encodeEmptySyn('shop', 'Murmur3Partitioner');
  const message = encodeMessage({ verb: Verb.GossipSyn, payload }, 1, 0x12345678);
  const header = Buffer.from(message.subarray(0, -payload.length)).toString('hex');
  // Id, time, a day until it expires, verb, no flags, no parameters, length.
  expect(header).toBe('0112345678e5265c000e000037');
  expect(Buffer.from(payload).toString('latin1')).toBe(
    '\0\x04shop\0+org.apache.cassandra.dht.Murmur3Partitioner\0\0\0\0',
  );
});
