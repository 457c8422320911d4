/** Calls through deploys, cancels and freezes, for the tests and for the benchmark `calls`. */
import { setTimeout as sleep } from 'node:timers/promises';
import { monotonicMs } from '../recipes/history.ts';
import { violationsOf, type Violations } from './check-requests.ts';
import type { Agent, Build, Call, Team } from './team.ts';

export const WORKERS = 8;
export const CALLER_FREEZE_MS = 9000;
export const WORKER_FREEZE_MS = 14_000;
/** Just under the limit for a payload or result. */
export const LARGE_BYTES = 1_000_000;
/** Outlasts every story. */
export const NO_TIMEOUT_MS = 600_000;

export interface Restart {
  readonly requests: number;
  readonly violations: Violations;
  /** The caller's errors. */
  readonly errors: readonly string[];
}

/** Replaces each worker while it's handling requests that call, publish, write and lock. */
export async function rollingRestart(team: Team, build: Build): Promise<Restart> {
  const startWorker = async (): Promise<Agent> => {
    const worker = await team.start(build);
    await worker.ask('work');
    return worker;
  };
  const untilBusy = async (worker: Agent): Promise<void> => {
    const fromMs = monotonicMs();
    await team.history.until(`a request to ${worker.name}`, () =>
      team.lines('starts').some(({ pid, atMs }) => pid === worker.pid && atMs > fromMs),
    );
  };
  const caller = await team.start(build);
  const observers = [caller, await team.start(build)];
  for (const observer of observers) await observer.ask('observe');
  const workers = await Promise.all(Array.from({ length: WORKERS }, startWorker));
  // Tags spread after the join, and a ring without members fails its calls.
  const names = workers.map(({ name }) => name);
  for (const agent of [caller, ...workers])
    await team.history.until('a full ring', async () => agent.ask('hasWorkers', names));

  await caller.ask('startTraffic');
  for (const [i, worker] of workers.entries()) {
    await untilBusy(worker);
    await team.stop(worker);
    workers[i] = await startWorker();
  }
  await untilBusy(workers.at(-1)!);
  await caller.ask('stopTraffic');

  const pids = observers.map(({ pid }) => pid);
  const check = (): Violations => violationsOf(team.history.entries, pids);
  await team.settle(async () => {
    for (const observer of observers) await observer.ask('audit');
    const { event, failed, write } = check();
    return [...event, ...write].filter((id) => !failed.includes(id)).length;
  });
  const errors = team.lines('fails').map(({ detail }) => detail);
  return { requests: team.lines('issues').length, violations: check(), errors };
}

export interface Cancels {
  readonly calls: number;
  /** Time from the cancel until the handler's signal aborted, for each signal that did. */
  readonly delaysMs: readonly number[];
  readonly errorCodes: readonly string[];
}

/** Cancels running calls to three workers, one by one. */
export async function cancels(team: Team, build: Build, callsPerWorker: number): Promise<Cancels> {
  const caller = await team.start(build, 'caller');
  const workers = await Promise.all(['a', 'b', 'c'].map(async (name) => team.start(build, name)));
  const ids: string[] = [];
  for (const { name } of workers) {
    const calls = callsOf(name, callsPerWorker, { isCancellable: true });
    await caller.ask('call', name, calls);
    ids.push(...idsOf(calls));
  }
  await team.untilEach('starts', ids);
  for (const id of ids) {
    await caller.ask('cancel', id);
    await sleep(CANCEL_INTERVAL_MS);
  }
  for (const worker of workers) await team.roundTrip(caller, worker);
  const cancelledMs = new Map(team.lines('cancels').map(({ id, atMs }) => [id, atMs]));
  const delaysMs = team.lines('aborts').map(({ id, atMs }) => atMs - cancelledMs.get(id)!);
  return { calls: ids.length, delaysMs, errorCodes: errorCodesOf(team) };
}

export interface FrozenCaller {
  readonly calls: number;
  /** Results that arrived complete. */
  readonly results: number;
  readonly errorCodes: readonly string[];
  readonly abortedHandlers: number;
}

/**
 * Freezes a caller until it's declared dead. Most of its large results are ready before that, and
 * are more than the sockets can buffer. The others finish afterwards.
 */
export async function frozenCaller(
  team: Team,
  callerBuild: Build,
  workerBuild = callerBuild,
): Promise<FrozenCaller> {
  const { caller, worker } = await startTrio(team, callerBuild, workerBuild);
  const early = callsOf('early', 20, { resultBytes: LARGE_BYTES });
  const late = callsOf('late', 5, { resultBytes: LARGE_BYTES });
  const calls = [...early, ...late];
  await caller.ask('call', worker.name, calls);
  await team.untilEach('starts', idsOf(calls));
  await team.freeze(caller, CALLER_FREEZE_MS, async () => {
    await worker.ask('release', idsOf(early));
    await team.untilDeclaredDead(caller, worker);
    await worker.ask('release', idsOf(late));
    await team.untilEach('finishes', idsOf(calls));
  });
  await team.roundTrip(caller, worker);
  await team.settle(
    () => calls.length - team.lines('answered').length - team.lines('fails').length,
  );
  return {
    calls: calls.length,
    results: team.lines('answered').filter(({ detail }) => Number(detail) === LARGE_BYTES).length,
    errorCodes: errorCodesOf(team),
    abortedHandlers: team.lines('aborts').length,
  };
}

export interface FrozenWorker {
  readonly calls: number;
  readonly errorCodes: readonly string[];
  /** Calls that started although their caller had already got an error. */
  readonly lateStarts: number;
}

/**
 * Sends 20 small calls to a frozen worker, followed by a backlog of large ones. Half of each kind
 * time out, and the others fail when the worker is declared dead.
 */
export async function frozenWorker(
  team: Team,
  build: Build,
  backlog: number,
): Promise<FrozenWorker> {
  const { caller, worker } = await startTrio(team, build, build);
  const calls = [
    ...callsOf('small', 20),
    ...callsOf('large', backlog, { payloadBytes: LARGE_BYTES }),
  ].map((call, i) => (i % 2 === 0 ? { ...call, timeoutMs: 2000 } : call));
  await team.freeze(worker, WORKER_FREEZE_MS, async () => {
    await caller.ask('call', worker.name, calls);
    await team.untilEach('fails', idsOf(calls));
  });
  await team.roundTrip(caller, worker);
  await sleep(HOLD_MS_MAX);
  const lateStarts = team.lines('starts').length;
  return { calls: calls.length, errorCodes: errorCodesOf(team), lateStarts };
}

/** A member that hears from nobody doubts itself, so it takes a third to declare one dead. */
async function startTrio(team: Team, callerBuild: Build, workerBuild: Build) {
  const worker = await team.start(workerBuild, 'worker');
  const caller = await team.start(callerBuild, 'caller');
  await team.start(workerBuild, 'bystander');
  await team.roundTrip(caller, worker); // Opens the connection.
  return { caller, worker };
}

function callsOf(prefix: string, length: number, options: Partial<Call> = {}): Call[] {
  return Array.from({ length }, (_, i) => ({
    id: `${prefix}-${i}`,
    timeoutMs: NO_TIMEOUT_MS,
    ...options,
  }));
}

function idsOf(calls: readonly Call[]): string[] {
  return calls.map(({ id }) => id);
}

function errorCodesOf(team: Team): string[] {
  return team.lines('fails').map(({ detail }) => detail.split(' ')[0]!);
}

/** Lets the processes go idle, so that each cancel is measured on its own. */
const CANCEL_INTERVAL_MS = 20;
/** The longest that a worker holds a late call before it starts it. */
const HOLD_MS_MAX = 2000;
