import { totalmem } from 'node:os';
import { getHeapStatistics } from 'node:v8';
import { bytesText } from '../../core/quantity-text.ts';
import { refuse } from '../basics/parameter.ts';
import type { RunCost } from '../runner/run-cost.ts';
import { cgroupMemory } from './cgroup.ts';

const OVERRIDE = 'HEARSAY_LAB_MEMORY_MB';
/** What a thread needs besides its run: compiled code and uncollected garbage. */
const THREAD_BYTES = 100e6;

/** The most memory that this process can have, in bytes. */
export function memoryLimit(): number {
  const given = process.env[OVERRIDE];
  if (!given) return Math.min(totalmem(), cgroupMemory(), process.constrainedMemory() || Infinity);
  if (!/^[1-9]\d{0,8}$/.test(given))
    refuse(`${OVERRIDE}: expected a number of megabytes, such as 4000`);
  return Number(given) * 1e6;
}

/**
 * Returns how many runs fit into memory at the same time.
 *
 * @param isLocal true if they run in this thread. Workers get a larger heap.
 * @throws UsageError if not even one fits
 */
export function fittingRuns({ bytes, heapBytes = bytes }: RunCost, isLocal: boolean): number {
  const total = memoryLimit();
  const needs = `this run needs ${bytesText(bytes, 3)} of memory`;
  if (bytes > total)
    refuse(`${needs}, but the limit is ${bytesText(total, 3)}: reduce its size or set ${OVERRIDE}`);
  const options = [...process.execArgv, process.env['NODE_OPTIONS']].join(' ');
  const limit = getHeapStatistics().heap_size_limit;
  if (heapBytes > limit && (isLocal || /max.old.space.size/.test(options))) {
    const option = `NODE_OPTIONS=--max-old-space-size=${Math.ceil(bytes / 1e9) * 1024}`;
    refuse(`${needs}, but Node.js only allows ${bytesText(limit, 3)}: set ${option}`);
  }
  // Containers and macOS count the file cache as used, so assume that half can always be had.
  const free = Math.min(total - THREAD_BYTES, Math.max(process.availableMemory(), total / 2));
  return Math.max(1, Math.floor(free / (bytes + THREAD_BYTES)));
}
