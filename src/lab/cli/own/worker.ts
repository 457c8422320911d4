/** The thread in which a user's file runs: for a whole command, or for one run of the page. */
import { parentPort, workerData } from 'node:worker_threads';
import { UsageError } from '../../../core/index.ts';
import { recordOwn } from '../../own/own-recording.ts';
import { shownScenario, type PageChoice } from '../../own/shown-scenario.ts';
import { loadDesign, type DesignRequest } from './loaded-design.ts';

export type WorkerTask = { readonly programUrl: string } | PageTask;

export interface PageTask extends DesignRequest {
  /** The scenario of `--run`, as written. */
  readonly scenario: object | undefined;
  readonly choice: PageChoice;
}

export interface WorkerData {
  readonly task: WorkerTask;
  readonly activity: SharedArrayBuffer;
  readonly hasTerminal: boolean;
}

export type WorkerMessage = readonly [to: 'stdout' | 'stderr' | 'result' | 'handles', text: string];

const { task, hasTerminal } = workerData as WorkerData;
const post = (...message: WorkerMessage): true => (parentPort!.postMessage(message, []), true);

// The streams of a worker stand still while it computes, so they could show no progress.
process.stdout.write = (text) => post('stdout', String(text));
process.stderr.write = (text) => post('stderr', String(text));
process.stderr.isTTY = hasTerminal;
// Node.js warns of stripped types and of a missing "type" in package.json. Both are fine here.
process.removeAllListeners('warning');

// Signals reach only the main thread, which forwards Ctrl-C if a command handles it.
process.on('newListener', (name) => name === 'SIGINT' && post('handles', name));
parentPort!.on('message', () => process.emit('SIGINT')).unref();

if ('programUrl' in task) await import(task.programUrl);
else {
  try {
    const design = await loadDesign(task);
    // The page keeps its faults when the file changes, and the file may have lost its write().
    const faults = task.choice.faults?.filter(({ type }) => type !== 'command' || design.hasWrite);
    const run = recordOwn(design, shownScenario(design, { ...task.choice, faults }, task.scenario));
    post('result', JSON.stringify({ run }));
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    post('result', JSON.stringify({ error: error.message }));
  }
}
