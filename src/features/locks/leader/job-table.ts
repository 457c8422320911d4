/** The jobs that a leader knows to be granted. It grants none that may have run before its time. */
import { ANYONE, hashText, nodeId, type NodeId } from '../../../core/index.ts';
import {
  OLDER_JOBS_MAX,
  RECENT_JOBS_MAX,
  type GrantedJob,
  type Ledger,
} from '../contract/ledger.ts';
import type { JobCall, Result } from '../contract/messages.ts';

type LedgerJobs = Pick<Ledger, 'jobs' | 'mark' | 'older'>;

interface Winner {
  readonly job: GrantedJob;
  /** Number of the first write that has it. */
  readonly write: number;
}

export class JobTable {
  /** Jobs up to this due time may have run without being in `#winners`. */
  #floorMs: number;
  readonly #winners = new Map<string, Winner>();
  readonly #recent: GrantedJob[];
  #mark: number;

  constructor({ jobs, mark, older }: LedgerJobs) {
    this.#floorMs = older?.mark ?? mark;
    this.#mark = mark;
    this.#recent = [...jobs];
    const unnamed = older?.jobs.map(([hash, dueMs]) => ({ holder: ANYONE, call: 0, hash, dueMs }));
    for (const job of [...(unnamed ?? []), ...jobs]) this.#winners.set(job.hash, { job, write: 1 });
  }

  /**
   * Undefined while no call has the job. `unwritten` while no confirmed write names the call that
   * has it, because a newer leader may choose another one.
   */
  resultOf(holder: NodeId, own: JobCall, confirmed: number): Result | 'unwritten' | undefined {
    const { call } = own;
    const winner = this.#winners.get(hashOf(own.key));
    if (winner === undefined) {
      return own.dueMs <= this.#floorMs
        ? { type: 'unknown', call, dueMs: this.#floorMs }
        : undefined;
    }
    if (winner.write > confirmed) return 'unwritten';
    const { job } = winner;
    const type = job.holder === holder && job.call === call ? 'ran' : 'elsewhere';
    return { type, call, dueMs: job.dueMs };
  }

  grant(holder: NodeId, { call, key, dueMs }: JobCall, write: number): void {
    const job = { holder, call, hash: hashOf(key), dueMs };
    this.#winners.set(job.hash, { job, write });
    this.#recent.push(job);
  }

  /** Returns what the next leader learns. Jobs that leave the ledger raise its mark. */
  forLedger(timeMs: number): LedgerJobs {
    const recent = this.#recent;
    let count = 0;
    for (const { dueMs } of recent) {
      if (recent.length - count <= RECENT_JOBS_MAX && dueMs > timeMs - RECENT_MS) break;
      this.#mark = Math.max(this.#mark, dueMs);
      count++;
    }
    recent.splice(0, count);
    return { jobs: [...recent], mark: this.#mark };
  }

  /** A leader writes its last ledger only once, so that has as many keys as it has room for. */
  forLastLedger(): LedgerJobs {
    const jobs = Array.from(this.#winners.values(), ({ job }) => job);
    const omitted = jobs.splice(0, Math.max(0, jobs.length - RECENT_JOBS_MAX));
    const markOf = (some: readonly GrantedJob[]): number =>
      some.reduce((mark, job) => Math.max(mark, job.dueMs), this.#floorMs);
    // A job for each customer shares its due time with others that are still to come.
    const openMs = Math.min(...jobs.map(({ dueMs }) => dueMs));
    const kept = new Set(omitted.filter(({ dueMs }) => dueMs >= openMs).slice(-OLDER_JOBS_MAX));
    const older = {
      jobs: Array.from(kept, ({ dueMs, hash }) => [hash, dueMs] as const),
      mark: markOf(omitted.filter((job) => !kept.has(job))),
    };
    return { jobs, mark: markOf(omitted), ...(kept.size > 0 && { older }) };
  }

  /** Forgets the oldest keys. Call it when the callers have their results. */
  forget(timeMs: number, confirmed: number): void {
    for (const [hash, { job, write }] of this.#winners) {
      const isKept = this.#winners.size <= WINNERS_MAX && job.dueMs > timeMs - REMEMBERED_MS;
      if (isKept || write > confirmed) return;
      this.#winners.delete(hash);
      this.#floorMs = Math.max(this.#floorMs, job.dueMs);
    }
  }
}

/** Two keys with one hash would skip a job, never repeat one. */
function hashOf(key: string): string {
  return nodeId(hashText(key), hashText([...key].reverse().join(''), 1));
}

/** Outlasts an election, so that the next leader can repeat a lost grant and knows its rivals. */
const RECENT_MS = 5000;
/** As long as named voters remember a key. */
const REMEMBERED_MS = 86_400_000;
/** About 250 bytes each. */
const WINNERS_MAX = 16_384;
