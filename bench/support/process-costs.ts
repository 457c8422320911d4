/** Costs of another process, from `/proc` of Linux. Reading them does not wake the process. */
import type { ChildProcess } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';

/** CPU time of its running threads. The sum in `stat` has steps of 10 ms, which is too coarse. */
export function cpuMsOf({ pid }: ChildProcess): number {
  const tasks = `/proc/${pid}/task`;
  const times = readdirSync(tasks).map((id) => readFileSync(`${tasks}/${id}/schedstat`, 'utf8'));
  return times.reduce((sum, text) => sum + Number(text.split(' ')[0]), 0) / 1e6;
}

/** @param field `RssAnon` leaves out shared files, such as the program, and `VmHWM` is the peak */
export function rssBytesOf(
  { pid }: ChildProcess,
  field: 'VmRSS' | 'RssAnon' | 'VmHWM' = 'VmRSS',
): number {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  return 1024 * Number(new RegExp(String.raw`${field}:\s*(\d+)`).exec(status)![1]);
}
