/**
 * V8 lets over 100 MB of unused buffers pile up, whatever the container's limit. Each large value
 * leaves several, so a few in a row could end a small daemon.
 */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

const limitBytes = process.constrainedMemory() || Infinity;
let collect: (() => void) | undefined;
let [checkedMs, keptBytes] = [-Infinity, 0];

/** Collects garbage if the process uses half of its memory limit, and has made much since. */
export function collectIfShort(): void {
  if (limitBytes > LIMIT_BYTES_MAX || performance.now() - checkedMs < CHECK_MS) return;
  checkedMs = performance.now();
  const { rss, usedBytes } = usage();
  keptBytes = Math.min(keptBytes, usedBytes);
  if (rss < limitBytes / 2 || usedBytes - keptBytes < limitBytes / 16) return;
  if (collect === undefined) {
    setFlagsFromString('--expose-gc');
    setFlagsFromString('--no-concurrent-array-buffer-sweeping');
    collect = runInNewContext('gc') as () => void;
  }
  collect();
  keptBytes = usage().usedBytes;
}

function usage(): { readonly rss: number; readonly usedBytes: number } {
  const { external, heapUsed, rss } = process.memoryUsage();
  return { rss, usedBytes: external + heapUsed };
}

/** Above this, V8's own schedule is early enough. */
const LIMIT_BYTES_MAX = 2 ** 30;
/** Encoding a few megabytes takes longer. */
const CHECK_MS = 10;
