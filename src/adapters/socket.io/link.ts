/**
 * The frames for one other server, from their creation until the server confirms them.
 *
 * The cluster drops the messages for a member that it declares dead, but a blocked server returns
 * with all its clients. So a link keeps each frame, asks which ones have arrived (a check), and
 * sends the others again. A link without frames has no timer and sends nothing.
 *
 * The channel cannot keep the frames instead. It confirms that a member has a message, not that
 * its server has taken it. And when it is full it refuses the newest message, while a link gives
 * up the oldest frames and tells the server.
 */
import { HearsayError } from '../../core/index.ts';
import { Fifo } from '../../core/limits/fifo.ts';
import { isClosed } from '../peer-group.ts';

/** A message or a batch. All links share the frame of a broadcast. */
export interface Frame {
  readonly number: number;
  readonly chunks: readonly Buffer[];
  readonly bytes: number;
  /** Number of messages. */
  readonly count: number;
  /** True if it gets a reply, which shows a closed server or a listener that has thrown. */
  readonly isCall: boolean;
}

export interface LinkHost {
  /** Resolves to the number of the last frame that has arrived. */
  call(server: string, chunk: Buffer): Promise<unknown>;
  /** Returns false if the queue of the server is full. */
  notify(server: string, frame: Frame): boolean;
  /** Returns a check, which says that the frames up to `start` will not be sent again. */
  checkChunk(start: number): Buffer;
  /** Requests must stop waiting for the server. */
  uncounted(server: string): void;
  /** The server has not returned in time, or cannot read frames. */
  expired(server: string): void;
  report(error: HearsayError): void;
}

export class Link {
  readonly server: string;
  /** True if requests wait for the server. */
  isCounted = true;
  /** Number of the last frame that was added. */
  last: number;
  readonly #host: LinkHost;
  readonly #sent = new Fifo<Frame>();
  readonly #unsent = new Fifo<Frame>();
  /** Number of the last frame that was confirmed or dropped. */
  #start: number;
  #bytes = 0;
  #uncheckedBytes = 0;
  /** Only a `flowing` link has no unsent frames. `away`: the server is declared dead. */
  #state: 'flowing' | 'paused' | 'away' | 'closed' = 'paused';
  /** The check whose reply counts. */
  #check: Promise<unknown> | undefined;
  #timer: NodeJS.Timeout | undefined;
  /** Ticks, not a clock, so that a pause of this process does not count. */
  #stalledTicks = 0;
  /** A leaving member refuses calls, but its clients still get broadcasts. */
  #refusesCalls = false;

  constructor(server: string, start: number, host: LinkHost) {
    this.server = server;
    this.last = this.#start = start;
    this.#host = host;
  }

  /** True if a new frame can leave at once. */
  get isFlowing(): boolean {
    return this.#state === 'flowing';
  }

  /** Keeps a frame, which the caller has sent or could not send. */
  add(frame: Frame, isSent: boolean): void {
    this.last = frame.number;
    (isSent ? this.#sent : this.#unsent).push(frame);
    if (!isSent && this.isFlowing) this.#state = 'paused';
    this.#bytes += frame.bytes;
    this.#uncheckedBytes += frame.bytes;
    if (this.#bytes > BYTES_MAX) this.#drop(() => this.#bytes > BYTES_MAX);
    const isCheckDue = this.#uncheckedBytes >= CHECK_BYTES && this.#check === undefined;
    if (isCheckDue && this.isCounted) this.#sendCheck();
    this.#schedule();
  }

  /** Sends a frame to this server alone. Returns false if its queue is full. */
  transmit(frame: Frame): boolean {
    if (!frame.isCall || this.#refusesCalls) return this.#host.notify(this.server, frame);
    for (const chunk of frame.chunks) {
      this.#host
        .call(this.server, chunk)
        .catch((error: HearsayError) => this.#handleFailure(error));
    }
    return true;
  }

  /** Starts to send, to a new server or to one that has returned. */
  open(): void {
    this.isCounted = true;
    this.#stalledTicks = 0;
    this.#resume();
  }

  /** Only keeps frames from now on, because the server is declared dead. */
  suspend(): void {
    this.#state = 'away';
    this.#check = undefined;
    this.#stalledTicks = 0;
    this.#rewind();
    this.#schedule();
    this.#uncount();
  }

  close(): void {
    this.#state = 'closed';
    this.#check = undefined;
    clearTimeout(this.#timer);
    this.#uncount();
  }

  /** Sends what the queue of the server takes, and reports the rest. */
  flush(): void {
    if (this.#state === 'paused') this.#resume();
    if (this.#unsent.length > 0) this.#drop(() => true);
  }

  /** The check goes first, because the server must know which frames it can still get. */
  #resume(): void {
    this.#sendCheck();
    this.#sendUnsent();
  }

  #sendUnsent(): void {
    const unsent = this.#unsent;
    while (unsent.length > 0 && this.transmit(unsent.head!)) this.#sent.push(unsent.shift()!);
    this.#state = unsent.length === 0 ? 'flowing' : 'paused';
    this.#schedule();
  }

  #sendCheck(): void {
    const lastSent = this.#sent.at(this.#sent.length - 1)?.number ?? this.#start;
    const check = this.#host.call(this.server, this.#host.checkChunk(this.#start));
    this.#check = check;
    this.#uncheckedBytes = 0;
    const end = (handle: () => void): void => {
      if (this.#check !== check) return;
      this.#check = undefined;
      handle();
      this.#schedule();
    };
    check.then(
      (reply) => end(() => this.#handleReply(reply, lastSent)),
      (error: HearsayError) => end(() => this.#handleFailure(error)),
    );
  }

  #handleReply(arrived: unknown, lastSent: number): void {
    if (typeof arrived !== 'number') return this.#host.expired(this.server);
    this.isCounted = true;
    const before = this.#start;
    this.#removeWhile(({ number }) => number <= arrived);
    if (arrived < lastSent) {
      this.#rewind();
      this.#state = 'paused';
    }
    // Without progress, the next attempt waits for the timer.
    if (this.#start === before) return;
    this.#stalledTicks = 0;
    if (this.#state === 'paused') this.#resume();
  }

  #handleFailure(error: HearsayError): void {
    if (error.code === 'MEMBER_LEAVING' && !this.#refusesCalls && this.isFlowing) {
      this.#refusesCalls = true;
      this.#rewind(); // A refused call has left a gap.
      this.#sendUnsent();
    }
    if (!this.isCounted) return;
    // A member stays alive if only this node cannot reach it.
    if (isClosed(error) || error.code === 'SEND_TIMEOUT') this.#uncount();
    // A frame that has found the queue full is sent again.
    if (!isClosed(error) && error.code !== 'QUEUE_FULL') this.#host.report(error);
    this.#schedule();
  }

  #uncount(): void {
    this.isCounted = false;
    this.#host.uncounted(this.server);
  }

  #schedule(): void {
    if (this.#timer !== undefined || this.#state === 'closed') return;
    if (this.#bytes === 0 && this.isFlowing && this.isCounted) this.#stalledTicks = 0;
    else this.#timer = setTimeout(this.#tick, TICK_MS).unref();
  }

  readonly #tick = (): void => {
    this.#timer = undefined;
    if (++this.#stalledTicks * TICK_MS >= KEEP_MS) {
      if (this.#state === 'away') return this.#host.expired(this.server);
      this.#stalledTicks = 0;
      this.#drop(() => true);
    }
    if (this.#check === undefined) {
      if (this.#state === 'paused') this.#resume();
      else if (this.isFlowing && (this.#bytes > 0 || !this.isCounted)) this.#sendCheck();
    }
    this.#schedule();
  };

  #rewind(): void {
    this.#unsent.unshift(this.#sent.clear());
  }

  /** Gives up the oldest frames. The next check tells the server, if it lacks them. */
  #drop(isDropped: () => boolean): void {
    const dropped = this.#removeWhile(isDropped);
    if (dropped === 0 || !this.isCounted) return;
    const text = `too many messages are queued for the server "${this.server}": emit less often`;
    this.#host.report(new HearsayError('QUEUE_FULL', text, { cause: { dropped } }));
  }

  /** Returns the number of unsent messages among the removed ones. */
  #removeWhile(isRemoved: (frame: Frame) => boolean): number {
    let unsentCount = 0;
    for (const queue of [this.#sent, this.#unsent]) {
      while (queue.length > 0 && isRemoved(queue.head!)) {
        const { number, bytes, count } = queue.shift()!;
        this.#start = number;
        this.#bytes -= bytes;
        if (queue === this.#unsent) unsentCount += count;
      }
    }
    return unsentCount;
  }
}

/** By default, clients give up on a silent server after 45 s. */
const KEEP_MS = 60_000;
/** What Redis keeps for a subscriber by default. */
const BYTES_MAX = 32 * 2 ** 20;
/** A check follows a frame within this time, or after this many bytes. */
const TICK_MS = 500;
const CHECK_BYTES = 2 ** 20;
