/**
 * How batches get to one member, in the manner of `tracker/progress.go` in etcd/raft.
 *
 * | from            | if                                                         | to      |
 * | --------------- | ---------------------------------------------------------- | ------- |
 * | any             | a batch arrives directly, and the handshake is complete    | direct  |
 * | any             | a batch arrives by relay, and no direct one for `RELAY_MS` | relayed |
 * | direct          | nothing is acknowledged for `STALL_MS`                     | closed  |
 * | relayed         | nothing is acknowledged for `RELAY_MS`                     | closed  |
 * | direct, relayed | the member ends, or its port refuses                       | closed  |
 *
 * A closed way is tried while messages are queued, and during a *search*, which a feature starts.
 * `transcripts/` shows these cases.
 */

/** `Relay` is the type of a third member. */
type State<Relay> =
  | { readonly type: 'closed' | 'direct' }
  | { readonly type: 'relayed'; readonly relay: Relay };

export class Way<Relay> {
  /** True if nothing was acknowledged for `STALL_MS`. */
  isStalled = false;
  /** True if a send has failed since the last direct batch. */
  hasFailed = false;
  #state: State<Relay> = CLOSED;
  #search = { sinceMs: Infinity, untilMs: -Infinity, acceptsRelay: false };
  /** Time of the last direct batch. */
  #batchMs = -Infinity;
  /** Time of the last direct sign of life, by packet or by stream. */
  #heardMs = -Infinity;
  /** Replies by packet since the last batch. Those that arrive together count once. */
  #hellos = 0;
  /** Time at which these replies became so many that TCP counts as blocked. */
  #blockedSinceMs = Infinity;

  get isDirect(): boolean {
    return this.#state.type === 'direct';
  }

  get relay(): Relay | undefined {
    return this.#state.type === 'relayed' ? this.#state.relay : undefined;
  }

  /** True if the last search would also end with a relay. */
  get acceptsRelay(): boolean {
    return this.#search.acceptsRelay;
  }

  /** Since then the member is known to answer only by packet. Otherwise Infinity. */
  get blockedSinceMs(): number {
    return this.#blockedSinceMs;
  }

  /** Time since the running search began, or undefined. */
  searchedMs(now: number): number | undefined {
    return now < this.#search.untilMs ? now - this.#search.sinceMs : undefined;
  }

  /** False while the member answers packets and no send fails. It is then merely slow. */
  seemsCut(now: number): boolean {
    return this.hasFailed || now - this.#heardMs >= RELAY_MS;
  }

  /** Returns false if the way is direct, or if the last search is too recent. */
  startSearch(now: number): boolean {
    if (this.isDirect || now < this.#search.untilMs + REOPEN_MS) return false;
    this.#search = { sinceMs: now, untilMs: now + STALL_MS, acceptsRelay: false };
    return true;
  }

  /** Lets the last search go on, and also look for a relay. */
  extendSearch(untilMs: number): void {
    this.#search.untilMs = Math.max(this.#search.untilMs, untilMs);
    this.#search.acceptsRelay = true;
  }

  endSearch(): void {
    this.#search.untilMs = -Infinity;
  }

  /** @param isReply true if the packet answers a hello of this node */
  handlePacket(now: number, isReply: boolean): void {
    const counts = isReply && now - this.#heardMs >= ASK_MS / 2;
    if (counts && ++this.#hellos === HELLOS_MAX) this.#blockedSinceMs = now;
    this.#heardMs = now;
  }

  handleDirectBatch(now: number): void {
    this.#unblock();
    this.#batchMs = this.#heardMs = now;
    this.hasFailed = false;
    this.#state = DIRECT;
    this.endSearch();
  }

  handleRelayedBatch(now: number, relay: Relay): void {
    this.#unblock();
    if (now - this.#batchMs < RELAY_MS) return;
    this.#state = { type: 'relayed', relay };
    // A search that went on would count as silence, which ends the relay.
    this.#search.untilMs = Math.min(this.#search.untilMs, now);
  }

  close(): void {
    this.#state = CLOSED;
  }

  #unblock(): void {
    this.#hellos = 0;
    this.#blockedSinceMs = Infinity;
  }
}

const CLOSED = { type: 'closed' } as const;
const DIRECT = { type: 'direct' } as const;
/** A healthy node answers within this time, even on a busy machine. */
export const ANSWER_MS = 1000;
/** Interval at which this node asks a silent member for a sign of life. */
export const ASK_MS = ANSWER_MS / 5;
/** Silence after which a relay is looked for. TCP retransmits twice within this time. */
export const RELAY_MS = 1000;
/** After this silence a direct way closes, but keeps its queue. A relay has had time to answer. */
export const STALL_MS = RELAY_MS + ANSWER_MS;
/** Pause between two searches, which limits the packets to a member that cannot be reached. */
export const REOPEN_MS = 2000;
/** Longer than the pause between two late replies that keep a member busy. */
export const BUSY_MS = 5000;
/** An acknowledgement waits this long for a message to travel with, because it costs as much. */
export const ACK_MS = 250;
/** The same for messages that allow it. Among 32 members, those in return are further apart. */
export const SLOW_ACK_MS = 600;
/** Silence on a working way until the first question. It allows for a long round trip. */
export const QUIET_MS = ACK_MS + 150;
/** Interval of the checks of a channel that is silent, full or being opened. */
export const CHECK_MS = 50;
/** TCP counts as blocked if only packets are answered for this long, and no relay was found. */
export const BLOCKED_MS = STALL_MS + ANSWER_MS;
/** Replies are counted instead of time, because a paused member answers neither way. */
const HELLOS_MAX = BLOCKED_MS / (ASK_MS + CHECK_MS);
