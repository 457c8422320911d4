import { expect, test, vi } from 'vitest';
import { callAfterSent, type StreamSend } from './sim-connection.ts';

test('a repeated message is reported as sent only once', () => {
  const report = vi.fn<() => void>();
  const send = { onSent: [report] } as unknown as StreamSend;
  callAfterSent(send);
  callAfterSent(send);
  expect(report).toHaveBeenCalledTimes(1);
});
