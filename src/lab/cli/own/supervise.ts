/** Runs a task with a user's file in a worker, and ends it at the limits of time and memory. */
import { Worker } from 'node:worker_threads';
import { FileError } from '../../own/own-file.ts';
import { memoryLimit } from '../../pool/memory.ts';
import { Activity } from './activity.ts';
import { checkedUrl } from './load-file.ts';
import type { WorkerData, WorkerMessage, WorkerTask } from './worker.ts';
import { runningLine } from './running-line.ts';

const HEAP_MB_MAX = 1024;
const YOUNG_MB = 48;
/** The share of the memory limit that the heap gets. Node.js and the main thread need the rest. */
const HEAP_SHARE = 0.5;
/** A handler takes microseconds. Checks are counted, so a suspended process is not blamed. */
const CALL_MS_MAX = 5000;
const CHECK_MS = 250;

/** @throws FileError at a limit */
export async function supervise(
  path: string,
  task: WorkerTask,
): Promise<{ readonly exitCode: number; readonly result: string | undefined }> {
  const url = checkedUrl(path);
  const activity = new Activity();
  const workerData: WorkerData = {
    task,
    activity: activity.buffer,
    hasTerminal: process.stderr.isTTY,
  };
  const heapMb = heapLimitMb();
  const worker = new Worker(new URL('./worker.js', import.meta.url), {
    argv: process.argv.slice(2),
    workerData,
    resourceLimits: { maxOldGenerationSizeMb: heapMb, maxYoungGenerationSizeMb: YOUNG_MB },
  });
  let result: string | undefined;
  const forward = (): void => worker.postMessage('SIGINT', []);
  worker.on('message', ([to, text]: WorkerMessage) => {
    if (to === 'result') result = text;
    else if (to === 'handles') process.once('SIGINT', forward);
    else process[to].write(text);
  });
  let watchdog: NodeJS.Timeout | undefined;
  try {
    return await new Promise((resolve, reject) => {
      const fail = (what: string, line?: number): void =>
        reject(new FileError(line ? `${path}:${line}` : path, what, activity.moment));
      let [call, stuckMs] = [0, 0];
      watchdog = setInterval(() => {
        stuckMs = call !== 0 && call === activity.call ? stuckMs + CHECK_MS : 0;
        call = activity.call;
        if (stuckMs === CALL_MS_MAX) void runningLine(url).then((line) => fail(ENDLESS, line));
      }, CHECK_MS);
      worker.on('exit', (exitCode) => {
        if (activity.call === 0) resolve({ exitCode, result });
        else fail('the file never finishes loading: remove the top-level `await`');
      });
      worker.on('error', (error: NodeJS.ErrnoException) => {
        if (error.code === 'ERR_WORKER_OUT_OF_MEMORY') fail(tooLarge(heapMb));
        else reject(error);
      });
    });
  } finally {
    process.off('SIGINT', forward);
    clearInterval(watchdog);
    await worker.terminate();
  }
}

const ENDLESS =
  `the code has not returned after ${CALL_MS_MAX / 1000} s: look for an infinite loop. ` +
  'node.now does not advance inside a function, so wait with node.after(ms, run)';

export function heapLimitMb(): number {
  return Math.min(HEAP_MB_MAX, Math.ceil((HEAP_SHARE * memoryLimit()) / 1e6));
}

function tooLarge(heapMb: number): string {
  const advice = 'look for a list that keeps growing, or use fewer nodes';
  return `the run needs over ${heapMb} MB of memory: ${advice}`;
}
