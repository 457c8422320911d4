import type { QueryCounts, QueryEnd } from './env.ts';
import type { Refusal, QueryOutcome } from './messages.ts';

export type QueryStatus = Pick<QueryProgress, 'counts' | 'unanswered'>;

/** Replies to one query of this node. */
export class QueryProgress {
  readonly #members: Map<string, 'silent' | 'acknowledged' | 'settled'>;
  /** Members that failed or left before their answer. The query does not wait for them. */
  readonly #lost = new Set<string>();
  readonly #answersMax: number;
  readonly #refused: Record<Refusal, number> = {
    failed: 0,
    'no-handler': 0,
    busy: 0,
    'too-large': 0,
  };
  #acknowledged = 0;
  #answered = 0;
  #finished = 0;

  /** @param answersMax number of answers after which the query ends */
  constructor(names: Iterable<string>, answersMax: number) {
    this.#members = new Map([...names].map((name) => [name, 'silent']));
    this.#answersMax = answersMax;
  }

  applyReply(name: string, outcome: QueryOutcome): 'new' | 'known' | 'not-asked' {
    const before = this.#members.get(name);
    if (before === undefined) return 'not-asked';
    const isFinal = outcome !== 'acknowledged';
    if (before === 'settled' || (before === 'acknowledged' && !isFinal)) return 'known';
    if (before === 'silent') this.#acknowledged++;
    this.#lost.delete(name);
    this.#members.set(name, isFinal ? 'settled' : 'acknowledged');
    if (!isFinal) return 'new';
    this.#finished++;
    if (outcome === 'answered') this.#answered++;
    else this.#refused[outcome]++;
    return 'new';
  }

  /** The member is no longer live. A later reply still counts. */
  markLost(name: string): void {
    const state = this.#members.get(name);
    if (state !== undefined && state !== 'settled') this.#lost.add(name);
  }

  /** Undefined if the query must go on. */
  get endReason(): QueryEnd | undefined {
    if (this.#answered >= this.#answersMax) return 'enough';
    return this.#finished + this.#lost.size === this.#members.size ? 'complete' : undefined;
  }

  /** Members that are not known to have received the query. */
  get silentMembers(): string[] {
    return [...this.#members].flatMap(([name, state]) => (state === 'silent' ? [name] : []));
  }

  /** Members whose answer or refusal is missing. */
  get unanswered(): { readonly name: string; readonly isLost: boolean }[] {
    return [...this.#members].flatMap(([name, state]) =>
      state === 'settled' ? [] : [{ name, isLost: this.#lost.has(name) }],
    );
  }

  get counts(): QueryCounts {
    return {
      asked: this.#members.size,
      acknowledged: this.#acknowledged,
      answered: this.#answered,
      refused: { ...this.#refused },
    };
  }
}
