/**
 * Checks that a process whose join was cancelled or rejected isn't reported as failed. Members may
 * list it already, so it has to tell them that it's gone.
 */
import type { Member } from '../../../../membership/api/member.ts';
import type { WorldRun } from '../world-run.ts';
import type { Disturbances } from './disturbances.ts';
import type { Joiner } from './joiner.ts';

/** Members probe each other often enough to find a closed port within this time. */
const DETECTION_MS = 10_000;

export class DepartureChecker {
  readonly #run: WorldRun;
  readonly #joiners: readonly Joiner[];
  readonly #disturbances: Disturbances;
  /** For each instance, the first member that listed it. Usually that's the accepting seed. */
  readonly #admittedBy = new Map<Member['nodeId'], Joiner>();

  constructor(run: WorldRun, joiners: readonly Joiner[], disturbances: Disturbances) {
    this.#run = run;
    this.#joiners = joiners;
    this.#disturbances = disturbances;
  }

  /** True while a rejected process could still be declared dead. */
  get isWaiting(): boolean {
    const now = this.#run.now();
    return this.#joiners.some(
      ({ rejectedMs }) => rejectedMs <= now && now < rejectedMs + DETECTION_MS,
    );
  }

  noteListed(by: Joiner, nodeId: Member['nodeId']): void {
    if (!this.#admittedBy.has(nodeId)) this.#admittedBy.set(nodeId, by);
  }

  /** Call it when `by` itself declares a member dead. */
  handleFailed(by: Joiner, { name, nodeId }: Member): void {
    const now = this.#run.now();
    const runs = this.#joiners.filter((one) => one.name === name);
    if (runs.some(({ cluster }) => cluster?.self.nodeId === nodeId)) return;
    // Only a resolved join reveals its ID, so this may be any of the other runs.
    const unjoined = runs.filter(({ cluster }) => cluster === undefined);
    const [gone] = unjoined;
    if (gone === undefined || unjoined.some(({ rejectedMs }) => rejectedMs > now)) return;
    const seed = this.#admittedBy.get(nodeId) ?? by;
    const isCutOff =
      this.#disturbances.isolate(gone, gone.startMs, now) ||
      this.#disturbances.starve(gone, gone.startMs, now) ||
      this.#disturbances.isolate(by, gone.startMs, now) ||
      this.#disturbances.throttle(seed, gone.startMs, now) ||
      !this.#disturbances.spare(seed, gone.startMs, now);
    if (isCutOff) return this.#run.mark('rejected join declared dead after a fault');
    const how = gone.isCancelled ? 'was cancelled' : 'failed with an error';
    this.#run.report('abandoned-join', by, `reported ${name} as failed, whose join ${how}`);
  }
}
