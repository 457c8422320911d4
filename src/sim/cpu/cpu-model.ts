/** What computing costs, and how much of it the nodes of a simulation can do. */
import { UsageError } from '../../core/index.ts';

/** The CPUs of a simulation. With `{}`, each node has a core to itself. */
export interface CpuModel {
  /** Share of a core that a process may use per 100 ms, like a container's limit. Default: 1. */
  readonly quota?: number;
  /** Number of cores that all processes share. Default: one for each process. */
  readonly cores?: number;
  /** Number of processes that the nodes share, besides the first node's. Default: one each. */
  readonly processes?: number;
  /** Speed of a core, where 1 is the machine of the published benchmarks. Default: 1. */
  readonly speed?: number;
}

/**
 * Milliseconds for each unit of work, on a core of speed 1, with encryption. To refit them, run
 * `npm run bench -- --only cpu-model` on a quiet machine.
 */
export const COSTS_MS = {
  /** An instance of a node starts. The warm-up of a process, about 400 ms, is left out. */
  starts: 6.4,
  /** An idle process wakes up. */
  wakeUps: 0.31,
  timers: 0.011,
  /** A packet or a stream message, at each end. */
  messages: 0.051,
  /** At each end. */
  bytes: 0.000014,
  /** At each end. */
  connections: 0.91,
  /** An event for the application, which stands for a new record. */
  events: 0.017,
};

export type Work = keyof typeof COSTS_MS;

/** With less, a node couldn't answer the pings of an idle cluster. */
export const QUOTA_MIN = 0.001;
/** What `isQuota` accepts, for error messages. */
export const QUOTA_TEXT = `a share of a core from ${QUOTA_MIN} to 1`;

/** @throws UsageError BAD_OPTION */
export function checkCpuModel(model: CpuModel): void {
  if (typeof model !== 'object' || model === null)
    throw new UsageError('BAD_OPTION', `cpu: expected an object such as { quota: 0.1 }`);
  for (const [name, value] of Object.entries(model) as [string, number | undefined][]) {
    if (value === undefined) continue;
    if (name === 'quota') checkQuota('cpu.quota', value);
    else if (name === 'processes') check('cpu.processes', value, isCount, 'an integer above 0');
    else if (name === 'cores' || name === 'speed')
      check(`cpu.${name}`, value, isAmount, `a number from ${QUOTA_MIN}`);
    else throw new UsageError('BAD_OPTION', `cpu.${name}: use quota, cores, processes or speed`);
  }
}

export function isQuota(value: number): boolean {
  return isAmount(value) && value <= 1;
}

/** @throws UsageError BAD_OPTION */
export function checkQuota(field: string, quota: number): void {
  check(field, quota, isQuota, QUOTA_TEXT);
}

function check(field: string, value: number, is: (value: number) => boolean, what: string): void {
  if (!is(value)) throw new UsageError('BAD_OPTION', `${field}: expected ${what}, not ${value}`);
}

function isAmount(value: number): boolean {
  return Number.isFinite(value) && value >= QUOTA_MIN;
}

function isCount(value: number): boolean {
  return Number.isInteger(value) && value > 0;
}
