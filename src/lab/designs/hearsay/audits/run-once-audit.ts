/**
 * Checks the guarantees of `runOnce`. Of all calls with one key at most one runs, and not before
 * the job is due by the clocks of a majority. Each call ends by its deadline. One call runs if the
 * callers and a majority of the voters have no faults, and nearly right clocks.
 *
 * A second run is no violation if a condition in the manual does not hold: see `#mayRunTwice`.
 */
import type { NodeId } from '../../../../core/index.ts';
import type { JobSpec } from '../../../../features/run-once/candidate.ts';
import { healthyFor } from '../../../../sim/checkers/checker.ts';
import type { Checker, Observed, Report } from '../../../../sim/checkers/checker.ts';
import { WALL_START_MS } from '../../../../sim/engine/sim-env.ts';
import type { ScenarioFault } from '../../../../sim/scenario/scenario.ts';
import type { HearsaySimulation, HearsaySimulationHost } from '../hearsay-simulation.ts';
import type { AuditedEvent } from './call-commands.ts';
import { CallLog, CALM_MS, contactOf, SETTLE_MS, type Call } from './call-log.ts';
import { FaultHistory } from './fault-history.ts';

/** All calls with one key. */
interface AuditedJob {
  /** As the first call gave it. */
  readonly spec: JobSpec;
  /** Time of the first call, or the due time if that is earlier. */
  readonly fromMs: number;
  readonly calls: JobCall[];
  /** False if calls differ in voters or due time. */
  isUniform: boolean;
  /** True if two processes with the name of a voter ran at once. */
  hadTwins: boolean;
}

interface JobCall extends Call {
  readonly job: AuditedJob;
  /** Voters that were in contact with the caller at the call. */
  readonly contacts: readonly HearsaySimulationHost[];
}

export class RunOnceAudit implements Checker {
  readonly name = 'run-once';
  readonly #hosts: readonly HearsaySimulationHost[];
  readonly #history: FaultHistory;
  readonly #log: CallLog<JobCall>;
  readonly #jobs = new Map<string, AuditedJob>();
  /** Jobs with a call that has not been compared with the faults yet. */
  readonly #unjudged = new Set<AuditedJob>();
  /** Lists of voters in all calls so far. */
  readonly #lists = new Set<string>();
  readonly #joinedMs = new Map<NodeId, number>();
  /** Nodes that have joined with each member name. */
  readonly #claimants = new Map<string, Set<HearsaySimulationHost>>();

  constructor(hosts: readonly HearsaySimulationHost[], history: FaultHistory) {
    this.#hosts = hosts;
    this.#history = history;
    this.#log = new CallLog(history);
  }

  handleEvent(host: HearsaySimulationHost, event: AuditedEvent, atMs: number): void {
    if (event.type === 'joined') this.#handleJoined(host, atMs);
    if (event.type === 'job-called') this.#handleCalled(host, event.job, event.waitMs, atMs);
    if (event.type === 'job-refused') this.#log.end(host, event.id, event.code, atMs);
    if (event.type === 'job-decided') {
      const { result } = event.outcome;
      const call = this.#log.end(host, event.id, result, atMs);
      const problem = call && this.#problemOf(call.job, result, atMs);
      if (problem !== undefined)
        this.#log.addViolation(host, `job ${call!.job.spec.key} ${problem}`);
    }
  }

  observe(run: Observed, report: Report): void {
    this.#log.observe(run, report);
    for (const job of this.#unjudged) {
      const { calls, spec } = job;
      if (calls.some(({ end }) => run.elapsedMs < (end?.atMs ?? Infinity) + SETTLE_MS)) continue;
      this.#unjudged.delete(job);
      const outcomes = calls.map(({ end }) => end!.outcome);
      const isDone = outcomes.includes('ran') && outcomes.every((outcome) => CHOSEN.has(outcome));
      if (isDone || !this.#isUndisturbed(job, run)) continue;
      const text = `job ${spec.key} ended with ${outcomes.join(', ')} despite a healthy majority`;
      report(calls[0]!.caller.name, text);
    }
  }

  #handleJoined(host: HearsaySimulationHost, atMs: number): void {
    const { name } = host.protocol.info;
    this.#joinedMs.set(host.nodeId, atMs);
    this.#claimants.set(name, (this.#claimants.get(name) ?? new Set()).add(host));
    if (!this.#hasTwins(name)) return;
    for (const job of this.#jobs.values()) job.hadTwins ||= job.spec.voters.includes(name);
  }

  #handleCalled(caller: HearsaySimulationHost, spec: JobSpec, waitMs: number, atMs: number): void {
    const { dueMs, id, key, timeoutMs, voters } = spec;
    const job = this.#jobs.get(key) ?? {
      spec,
      fromMs: Math.min(atMs, dueMs - WALL_START_MS),
      calls: [],
      isUniform: true,
      hadTwins: voters.some((name) => this.#hasTwins(name)),
    };
    job.isUniform &&= dueMs === job.spec.dueMs && voters.join() === job.spec.voters.join();
    const contacts = voters.flatMap((name) => contactOf(this.#hosts, caller, name) ?? []);
    const durationMsMax = waitMs + timeoutMs + LATE_MS;
    const call = { caller, instance: caller.nodeId, atMs, durationMsMax, job, contacts };
    job.calls.push(call);
    this.#log.add(id, call);
    this.#jobs.set(key, job);
    this.#unjudged.add(job);
    this.#lists.add(voters.join());
  }

  /** Says what is wrong with the result that a call has just got. */
  #problemOf(job: AuditedJob, result: string, atMs: number): string | undefined {
    const { calls, fromMs, isUniform, spec } = job;
    if (result === 'voters-differ' && this.#lists.size === 1)
      return 'ended with "voters-differ", but all voter lists match';
    if (result === 'elsewhere' && calls.length === 1)
      return 'ended with "elsewhere", but had only one caller';
    if (result !== 'ran' || !isUniform) return undefined;
    const runs = calls.filter(({ end }) => end?.outcome === 'ran').length;
    if (runs > 1 && !this.#mayRunTwice(job, atMs)) return 'ran twice';
    const earlyMs = spec.dueMs - WALL_START_MS - atMs;
    const isDueAt = ({ name }: HearsaySimulationHost): boolean =>
      this.#history.clockErrorsMs(name, fromMs, atMs).some((errorMs) => errorMs + 1 >= earlyMs);
    const isDue = isMajority(spec, (voter) => this.#claimantsOf(voter).some(isDueAt));
    return isDue ? undefined : 'ran before it was due';
  }

  /**
   * True if two processes had the name of a voter; or if a voter has lost its votes and its clock
   * was set back, while most clocks were wrong. Another machine has another disk and another clock.
   */
  #mayRunTwice({ fromMs, hadTwins, spec }: AuditedJob, atMs: number): boolean {
    const history = this.#history;
    const isSetBack = ({ name }: HearsaySimulationHost, index: number): boolean =>
      index > 0 ||
      (history.wasDiskWiped(name, fromMs, atMs) && history.wasClockSetBack(name, fromMs, atMs));
    const isRight = ({ name }: HearsaySimulationHost): boolean =>
      history.clockErrorsMs(name, fromMs, atMs).every((errorMs) => errorMs === 0);
    if (hadTwins) return true;
    if (!spec.voters.some((voter) => this.#claimantsOf(voter).some(isSetBack))) return false;
    return !isMajority(spec, (voter) => this.#claimantsOf(voter).every(isRight));
  }

  #isUndisturbed({ calls, fromMs, isUniform, spec }: AuditedJob, run: Observed): boolean {
    const sinceMs = fromMs - CALM_MS;
    const healthy = new Set(healthyFor(run, run.elapsedMs - sinceMs).map(({ name }) => name));
    const isFit = ({ name, nodeId }: HearsaySimulationHost): boolean =>
      healthy.has(name) &&
      (this.#joinedMs.get(nodeId) ?? Infinity) <= sinceMs &&
      this.#history
        .clockErrorsMs(name, fromMs, run.elapsedMs)
        .every((errorMs) => Math.abs(errorMs) <= CLOCK_ERROR_MS_MAX);
    const isFitVoter = (voter: string): boolean =>
      this.#claimantsOf(voter).some(
        (host) => isFit(host) && calls.every(({ contacts }) => contacts.includes(host)),
      );
    if (!isUniform || this.#lists.size > 1) return false;
    return calls.every(({ caller }) => isFit(caller)) && isMajority(spec, isFitVoter);
  }

  #hasTwins(member: string): boolean {
    return this.#claimantsOf(member).filter(({ isUp }) => isUp).length > 1;
  }

  #claimantsOf(member: string): HearsaySimulationHost[] {
    return [...(this.#claimants.get(member) ?? [])];
  }
}

/** Subscribes to a run. */
export function auditJobs(
  simulation: HearsaySimulation,
  faults: readonly ScenarioFault[],
): RunOnceAudit {
  const audit = new RunOnceAudit(simulation.hosts, new FaultHistory(faults));
  simulation.on((host, event) => audit.handleEvent(host, event, simulation.elapsedMs));
  return audit;
}

function isMajority({ voters }: JobSpec, isCounted: (voter: string) => boolean): boolean {
  return 2 * voters.filter(isCounted).length > voters.length;
}

/** Results of calls that have learnt the choice of the voters. */
const CHOSEN: ReadonlySet<string> = new Set(['ran', 'elsewhere']);
/** Above the rounding of timers, and below one turn. */
const LATE_MS = 10;
/** Two such errors leave a third of the timeout. */
const CLOCK_ERROR_MS_MAX = 10_000;
