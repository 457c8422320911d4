import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { expect, onTestFinished, test } from 'vitest';
import { afterInput, TurnBudget } from './event-loop.ts';

function block(ms: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
}

test('a deadline that passed in a blocked event loop reads waiting input first', async () => {
  const socket = createSocket('udp4').bind(0, '127.0.0.1');
  onTestFinished(() => void socket.close());
  await once(socket, 'listening');
  socket.connect(socket.address().port, '127.0.0.1');
  await once(socket, 'connect');
  let inputs = 0;
  socket.on('message', () => inputs++);
  await new Promise(setImmediate); // Timers come next, before the sockets.
  const inputsAtDeadline = new Promise((resolve) => {
    afterInput(
      5,
      () => resolve(inputs),
      () => inputs,
    );
  });
  socket.send('reply');
  block(50);
  expect(await inputsAtDeadline).toBe(1);
});

test('a long turn of the event loop must end before the next call resolves', async () => {
  const budget = new TurnBudget();
  let turns = 0;
  setImmediate(() => turns++);
  expect(budget.yieldIfBusy()).toBeUndefined();
  block(10);
  await budget.yieldIfBusy();
  expect(turns).toBe(1);
  expect(budget.yieldIfBusy()).toBeUndefined();
});
