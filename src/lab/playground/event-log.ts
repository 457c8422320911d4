/** Who suspected whom, and who told whom. */
import type { ObservedRun } from '../../sim/scenario/scenario-design.ts';
import type { RedisClusterMessage } from '../../systems/redis-cluster/messages.ts';
import { statusChangeOf, type DesignEvent } from '../designs/status-change.ts';
import { countUntil } from './time-series.ts';

/** Readings whose changes are entries of the log. */
export const LOGGED_FIELDS = ['keys', 'merged', 'decided', 'slotOwner', 'health'] as const;

export interface LogEntry {
  readonly atMs: number;
  readonly type:
    | 'news'
    | 'alive'
    | 'suspect'
    | 'dead'
    | 'vote-request'
    | 'vote'
    | 'promoted'
    | (typeof LOGGED_FIELDS)[number];
  /** The node that learns something. */
  readonly node: string;
  /** The member that it is about, or the new reading; empty if there is none. */
  readonly about: string;
  /** True if the node found out by itself. */
  readonly isOwn: boolean;
  /** The node that told it, if that is known. */
  readonly from: string | undefined;
}

/** Bounds the memory of long runs to about 20 MB. */
const ENTRIES_MAX = 200_000;
/** More entries make each frame of the page slower. */
const SHOWN_MAX = 100;

export class EventLog {
  readonly #run: ObservedRun;
  readonly #isComplete: boolean;
  readonly #entries: LogEntry[] = [];
  readonly #times: number[] = [];
  /** Members that were accused after their last entry `alive`. */
  readonly #accused = new Set<string>();
  #receipt = { atMs: -1, node: -1, sender: -1 };

  /**
   * @param isComplete false leaves out what nodes only repeat, which all of them do
   * @param isAboutData true leaves out all but readings
   */
  constructor(run: ObservedRun, isComplete: boolean, isAboutData: boolean) {
    this.#run = run;
    this.#isComplete = isComplete;
    if (!isAboutData) run.on(({ index }, event) => this.#handleEvent(index, event as DesignEvent));
  }

  /** All entries so far, the oldest first. */
  get entries(): readonly LogEntry[] {
    return this.#entries;
  }

  /** Returns the last entries up to a time, the oldest first. */
  until(atMs: number): readonly LogEntry[] {
    const count = countUntil(this.#times, atMs);
    return this.#entries.slice(Math.max(0, count - SHOWN_MAX), count);
  }

  handleReceipt(node: number, sender: number): void {
    this.#receipt = { atMs: this.#run.elapsedMs, node, sender };
  }

  handleReading(node: number, field: (typeof LOGGED_FIELDS)[number], value: string): void {
    this.#add(node, field, value, false);
  }

  /** Follows an election of Redis, whose votes are messages without an event. */
  handleRedisSend({ type }: RedisClusterMessage, node: number, receiver: number): void {
    const { elapsedMs, hosts } = this.#run;
    if (type === 'vote') this.#add(node, type, hosts[receiver]!.name, true);
    const last = this.#entries.at(-1);
    const isCopy = last?.type === type && last.atMs === elapsedMs;
    if (type === 'vote-request' && !isCopy) this.#add(node, type, '', true);
  }

  #handleEvent(node: number, event: DesignEvent & { readonly own?: boolean }): void {
    if (event.type === 'informed') return this.#add(node, 'news', '', false);
    if (event.type === 'promoted') return this.#add(node, 'promoted', '', true);
    const change = statusChangeOf(event);
    if (change === undefined || change.verdict === 'left') return;
    const { name, verdict } = change;
    const isOwn = event.own === true || event.path !== undefined;
    const isBack = verdict === 'alive' && event.type !== 'member-joined';
    const isFirst = isBack ? this.#accused.delete(name) : isOwn;
    if (isOwn) this.#accused.add(name);
    if (isFirst || this.#isComplete) this.#add(node, verdict, name, isOwn);
  }

  #add(node: number, type: LogEntry['type'], about: string, isOwn: boolean): void {
    if (this.#times.length === ENTRIES_MAX) return;
    const { elapsedMs: atMs } = this.#run;
    const isTold = !isOwn && this.#receipt.atMs === atMs && this.#receipt.node === node;
    const from = isTold && this.#receipt.sender >= 0 ? `n${this.#receipt.sender}` : undefined;
    this.#times.push(atMs);
    this.#entries.push({ atMs, type, node: `n${node}`, about, isOwn, from });
  }
}
