import { expect, test } from 'vitest';
import { type Peer } from '../../core/index.ts';
import { RecordingEnv } from '../../../test/support/recording-env.ts';
import type { HearsayEvent, HearsayMessage } from '../../cluster/protocol/features.ts';
import { StreamSender } from './stream-sender.ts';
import { preparedPages } from '../wire/pages.ts';

const TO: Peer = 5;

function setUp() {
  const env = new RecordingEnv<HearsayMessage, HearsayEvent>(1);
  let seq = 0;
  const sender = new StreamSender(() => ++seq);
  const send = (...sums: number[]): void => {
    const pages = sums.map((checksum) => ({ type: 'sync', checksum }) as const);
    sender.send<HearsayMessage>(env, TO, 'sync', preparedPages(pages));
  };
  const sent = (): number[] =>
    env
      .of('sendReliably')
      .flatMap(({ message }) => ('checksum' in message ? [message.checksum as number] : []));
  return { env, sender, send, sent };
}

test('the next page leaves when the page before has left, and answers take turns', () => {
  const { env, sender, send, sent } = setUp();
  send(1, 2, 3);
  send(10, 11);
  expect(sent()).toEqual([1]);
  expect(sender.waitingCount(TO, 'sync')).toBe(2);
  const { token } = env.of('sendReliably')[0]!;
  for (let i = 0; i < 6; i++) sender.handlePageSent(env, token);
  expect(sent()).toEqual([1, 2, 10, 3, 11]);
  expect([env.of('keep').length, env.of('forget').length]).toEqual([1, 1]);
});

test('a failed page ends all answers to the peer', () => {
  const { env, sender, send, sent } = setUp();
  send(1, 2);
  const { token } = env.of('sendReliably')[0]!;
  sender.handleSendFailure(env, TO, token);
  sender.handlePageSent(env, token);
  expect(sent()).toEqual([1]);
  expect(env.of('forget')).toHaveLength(1);
  send(3);
  expect(sent()).toEqual([1, 3]);
});
