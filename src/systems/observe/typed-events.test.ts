import { getEventListeners } from 'node:events';
import { expect, test } from 'vitest';
import { TypedEvents } from './typed-events.ts';

class Clock extends TypedEvents<{ tick: number }> {
  tick(count: number): void {
    this.emit('tick', count);
  }
}

test('a listener ends by `once`, `off` or its signal, and then leaves the signal', () => {
  const [clock, controller, seen] = [new Clock(), new AbortController(), [] as number[]];
  const { signal } = controller;
  const listener = (count: number) => seen.push(count);
  clock.once('tick', listener, { signal }).on('tick', listener, { signal }).tick(1);
  clock.off('tick', listener).tick(2);
  expect(getEventListeners(signal, 'abort')).toEqual([]);
  clock.on('tick', listener, { signal }).tick(3);
  controller.abort();
  clock.on('tick', listener, { signal }).tick(4);
  expect(seen).toEqual([1, 1, 3]);
});
