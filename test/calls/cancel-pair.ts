/** Simulated members for tests of cancelled calls. */
import { vi } from 'vitest';
import { worldCluster } from '../support/world-cluster.ts';
import { SILENT } from '../../src/core/logger.ts';
import type { ReceivedMessage } from '../../src/features/kit/received-message.ts';

export const LONG = { timeoutMs: 240_000 };

/** The handler `wait` of `b` ends only by its signal. */
export async function pair() {
  const warn = vi.fn<(text: string) => void>();
  const all = await worldCluster(['a', 'b', 'c'], { logger: { ...SILENT, warn } });
  const started: unknown[] = [];
  const aborted: string[] = [];
  const wait = ({ payload, signal }: ReceivedMessage) =>
    new Promise((_, reject) => {
      started.push(payload);
      signal.addEventListener('abort', () => {
        aborted.push(signal.reason.message.replace(/.*aborted: /, ''));
        reject(signal.reason);
      });
    });
  all.nodes.b.receive('wait', wait);
  all.nodes.b.receive('echo', ({ payload }) => payload);
  await all.settle(all.nodes.a.send('b', 'echo'));
  warn.mockClear();
  return { ...all, ...all.nodes, aborted, started, warn };
}
