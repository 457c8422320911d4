/** Events and queries of Serf, ordered by Lamport clocks. */
import type { SerfEnv } from './env.ts';
import type { SerfQuery, SerfUpdate, UserEvent } from './messages.ts';

const RECENT_MAX = 512;

export class UserMessages {
  readonly #name: string;
  readonly #broadcast: (update: SerfUpdate) => void;
  readonly #events = new RecentMessages<UserEvent>();
  readonly #queries = new RecentMessages<SerfQuery>();

  /** @param name of this node */
  constructor(name: string, broadcast: (update: SerfUpdate) => void) {
    this.#name = name;
    this.#broadcast = broadcast;
  }

  get recentEvents(): readonly UserEvent[] {
    return this.#events.all;
  }

  /** Next times. */
  get clocks(): { readonly event: number; readonly query: number } {
    return { event: this.#events.time, query: this.#queries.time };
  }

  /** Moves the clocks to the next times of another node. */
  witness(clocks: { readonly event: number; readonly query: number }): void {
    this.#events.witness(clocks.event - 1);
    this.#queries.witness(clocks.query - 1);
  }

  publish(env: SerfEnv, name: string, payload: string): void {
    this.apply(env, { type: 'event', time: this.#events.time, name, payload });
  }

  /** Asks all members. Each one confirms the query, and can answer it. Returns its ID. */
  ask(env: SerfEnv, name: string, payload: string): number {
    const id = env.random.u32();
    const { time } = this.#queries;
    const query = { type: 'query', time, id, name, payload, origin: env.self } as const;
    this.apply(env, { ...query, wantsAck: true });
    return id;
  }

  answer(env: SerfEnv, { id, origin, time }: SerfQuery, payload: string, isAck = false): void {
    const answer = { time, id, name: this.#name, payload, isAck };
    if (origin === env.self) env.emit({ type: 'query-answer', ...answer });
    else env.send(origin, { type: 'answer', ...answer });
  }

  /** Remembers events from before the start of this node, without a report. */
  skip(events: readonly UserEvent[]): void {
    for (const event of events) this.#events.add(event);
  }

  apply(env: SerfEnv, message: UserEvent | SerfQuery): void {
    const isNew = message.type === 'event' ? this.#events.add(message) : this.#queries.add(message);
    if (!isNew) return;
    this.#broadcast(message);
    if (message.type === 'event') return env.emit({ type: 'user-event', event: message });
    env.emit({ type: 'query', query: message });
    if (message.wantsAck) this.answer(env, message, '', true);
  }
}

/** Recent messages of one kind, and the next time of their clock. */
class RecentMessages<T extends UserEvent | SerfQuery> {
  time = 1;
  readonly #recent = new Map<string, T>();

  get all(): readonly T[] {
    return [...this.#recent.values()];
  }

  /** Moves the clock beyond a time that another node has used. */
  witness(time: number): void {
    this.time = Math.max(this.time, time + 1);
  }

  /** Returns false for a message that is known, or too old to decide. */
  add(message: T): boolean {
    this.witness(message.time);
    const { name, payload, time } = message;
    const key = `${time} ${message.type === 'query' ? message.id : name} ${payload}`;
    if (time + RECENT_MAX < this.time || this.#recent.has(key)) return false;
    this.#recent.set(key, message);
    if (this.#recent.size > RECENT_MAX) this.#recent.delete(this.#recent.keys().next().value!);
    return true;
  }
}
