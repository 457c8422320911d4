import { totalmem } from 'node:os';
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { bytesText } from '../../core/quantity-text.ts';
import { refuse } from '../basics/parameter.ts';
import type { RunCost } from '../runner/run-cost.ts';
import { cgroupMemory } from './cgroup.ts';

const OVERRIDE = 'HEARSAY_LAB_MEMORY_MB';
/** What a thread needs besides its run: compiled code and uncollected garbage. */
const THREAD_BYTES = 100e6;
/** If so few nodes don't fit, the size isn't the problem. */
const NODES_MIN = 10;
/** A smaller run leaves V8's settings alone, because they apply to the whole process. */
const LARGE_BYTES = 500e6;
/** Keeps 10,000 nodes below 1 GB, and costs little time. */
const GROWING_PERCENT = 30;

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
export function fittingRuns(cost: RunCost, isLocal: boolean): number {
  const { bytes, heapBytes = bytes } = cost;
  const total = memoryLimit();
  const needs = `this run needs ${bytesText(bytes, 3)} of memory`;
  if (bytes > total) {
    const limit = `the limit is ${bytesText(total, 3)}`;
    refuse(`${needs}, but ${limit}: ${remedy(cost, total)}, or set ${OVERRIDE}`);
  }
  const options = [...process.execArgv, process.env['NODE_OPTIONS']].join(' ');
  const heapMax = getHeapStatistics().heap_size_limit;
  if (heapBytes > heapMax && (isLocal || /max.old.space.size/.test(options))) {
    const option = `NODE_OPTIONS=--max-old-space-size=${Math.ceil(bytes / 1e9) * 1024}`;
    refuse(`${needs}, but Node.js only allows ${bytesText(heapMax, 3)}: set ${option}`);
  }
  // Containers and macOS count the file cache as used, so assume that half can always be had.
  const free = Math.min(total - THREAD_BYTES, Math.max(process.availableMemory(), total / 2));
  return Math.max(1, Math.floor(free / (bytes + THREAD_BYTES)));
}

/** By default, V8 lets a heap grow to four times its live size between two collections. */
export function limitGarbage({ bytes }: RunCost): void {
  if (bytes > LARGE_BYTES) setFlagsFromString(`--heap-growing-percent=${GROWING_PERCENT}`);
}

function remedy({ leaner, size }: RunCost, bytesMax: number): string {
  const nodes = size === undefined ? 0 : fittingSize(size, bytesMax);
  if (nodes === 0) return 'reduce its size';
  const setting = leaner && leaner.cost().bytes <= bytesMax ? `${leaner.setting} or ` : '';
  return `use ${setting}at most ${nodes} nodes`;
}

/** The largest size with two significant digits that fits; 0 if even a small cluster doesn't. */
function fittingSize(size: NonNullable<RunCost['size']>, bytesMax: number): number {
  let [fits, tooLarge] = [NODES_MIN - 1, size.nodes];
  while (tooLarge - fits > 1) {
    const nodes = Math.floor((fits + tooLarge) / 2);
    if (size.costAt(nodes).bytes <= bytesMax) fits = nodes;
    else tooLarge = nodes;
  }
  return fits < NODES_MIN ? 0 : fits - (fits % 10 ** (String(fits).length - 2));
}
