import { expect, test } from 'vitest';
import { TcpBlockDetector } from './tcp-block-detector.ts';

function watched(): { watch: TcpBlockDetector; told: boolean[] } {
  const told: boolean[] = [];
  return { watch: new TcpBlockDetector((isBlocked) => told.push(isBlocked)), told };
}

test('TCP is blocked after three failed dials to live members, until one succeeds', () => {
  const { watch, told } = watched();
  for (const address of ['a', 'b', 'a']) {
    expect(told).toEqual([]);
    watch.handleDialFailure(address);
    watch.handlePacketFrom(address);
  }
  expect([told, watch.isBlocked]).toEqual([[true], true]);
  watch.handleDialFailure('c');
  watch.handlePacketFrom('c');
  expect(told).toEqual([true]);
  watch.handleDialOpened();
  watch.handleDialOpened();
  expect(told).toEqual([true, false]);
});

test('failed dials to dead members, or to one closed port, do not mean that TCP is blocked', () => {
  const { watch, told } = watched();
  for (let i = 0; i < 100; i++) watch.handleDialFailure(`dead ${i}`);
  watch.handlePacketFrom('somebody');
  for (let i = 0; i < 100; i++) {
    watch.handleDialFailure('closed');
    watch.handlePacketFrom('closed');
    if (i % 2 === 1) watch.handleDialOpened();
  }
  expect(told).toEqual([]);
});
