/** Shares the reports of calls among an agent's clients, so that polling is cheap. */
import type { Cluster } from '../../cluster/cluster.ts';
import { HearsayError } from '../../core/index.ts';
import type { CallReport, SkillReport } from '../client/calls/call-report.ts';
import { collectCalls, type Collected } from './collect-calls.ts';
import { reportFor } from './report-for-role.ts';
import type { Access } from '../client/messages.ts';

export interface Clock {
  now(): number;
  sleep(ms: number): Promise<unknown>;
}

interface Figures extends Collected {
  readonly askedMs: number;
}

export class CallReports {
  readonly #cluster: Cluster;
  readonly #clock: Clock;
  #last: Figures | undefined;
  /** The query for figures that is under way. `prompt` resolves to undefined if it takes long. */
  #next:
    | { readonly done: Promise<Figures>; readonly prompt: Promise<Figures | undefined> }
    | undefined;
  /** Lists that are being collected, by skill. */
  readonly #lists = new Map<string | null, Promise<Figures>>();

  constructor(cluster: Cluster, clock: Clock) {
    this.#cluster = cluster;
    this.#clock = clock;
  }

  /** Returns recent figures. A client that polls doesn't wait for a frozen member every time. */
  async skills(role: Access['role'] = 'read'): Promise<SkillReport> {
    const last = this.#last;
    const overdueMs = last ? this.#clock.now() - last.askedMs - this.#reuseMs(last) : Infinity;
    let figures = last!;
    if (overdueMs > 0) {
      const { done, prompt } = (this.#next ??= this.#refresh());
      figures = (await (overdueMs > OVERDUE_MS_MAX ? done : prompt)) ?? figures;
    }
    const { skills, unanswered } = figures;
    return reportFor(role, { skills, unanswered, ageMs: this.#ageOf(figures) });
  }

  /**
   * Asks now, unless the same question is under way.
   *
   * @throws HearsayError TOO_MANY_REQUESTS
   */
  async calls(skill: string | null, role: Access['role'] = 'read'): Promise<CallReport> {
    const lists = this.#lists;
    if (!lists.has(skill)) {
      if (lists.size >= LISTS_MAX)
        throw new HearsayError('TOO_MANY_REQUESTS', 'too many lists of calls are open: try again');
      const list = this.#collect({ skill }).finally(() => lists.delete(skill));
      lists.set(skill, list);
    }
    const figures = await lists.get(skill)!;
    const { calls, hasMore, skills, unanswered } = figures;
    return reportFor(role, { skills, unanswered, ageMs: this.#ageOf(figures), calls, hasMore });
  }

  #refresh(): { done: Promise<Figures>; prompt: Promise<Figures | undefined> } {
    const done = this.#collect()
      .then((figures) => (this.#last = figures))
      .finally(() => (this.#next = undefined));
    const prompt = Promise.race([done, this.#clock.sleep(PROMPT_MS).then(() => undefined)]);
    prompt.catch(() => {}); // The clients may all have waited for `done`.
    return { done, prompt };
  }

  async #collect(list?: { readonly skill: string | null }): Promise<Figures> {
    const askedMs = this.#clock.now();
    return { ...(await collectCalls(this.#cluster, list)), askedMs };
  }

  #reuseMs({ answerLength }: Figures): number {
    const forMembers = MS_PER_BYTE * (OVERHEAD_BYTES + answerLength);
    return Math.max(REUSE_MS_MIN, forMembers, MS_PER_MEMBER * this.#cluster.members.size);
  }

  #ageOf({ askedMs }: Figures): number {
    return Math.round(this.#clock.now() - askedMs);
  }
}

const REUSE_MS_MIN = 2000;
/** Limits each member to 500 B/s, apart from the queries that it forwards. */
const MS_PER_BYTE = 2;
/** The query, the acknowledgements and their envelopes. */
const OVERHEAD_BYTES = 500;
/** Limits this agent to 100 answers a second. */
const MS_PER_MEMBER = 10;
/** Healthy members of a small cluster have answered by then. */
const PROMPT_MS = 250;
/** Figures that should have been renewed longer ago are not shown again. */
const OVERDUE_MS_MAX = 3000;
/** Leaves most of the 64 queries that a node may have open to others. */
const LISTS_MAX = 8;
