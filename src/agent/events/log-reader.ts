import type { ServerResponse } from 'node:http';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { inTurn } from '../transfers/in-turn.ts';
import type { MemoryBudget } from '../transfers/memory-budget.ts';
import type { Chunks, Piece, TakePiece } from '../transfers/body-writer.ts';
import type { EventLog, Reader } from './event-log.ts';
import { eventFrame, idLine, overflowOf, type Notice } from './event-source.ts';

export interface Client {
  readonly lastId: string | undefined;
  /** True if `ready` should follow a snapshot or `overflow`, and start a stream without those. */
  readonly wantsReady: boolean;
  readonly response: ServerResponse;
}

interface ReaderOptions extends Client {
  readonly log: EventLog;
  readonly budget: MemoryBudget;
  readonly onClose: () => void;
}

interface Opening {
  readonly next: Notice | undefined;
  readonly rest: Iterator<Notice, undefined>;
}

/** One client's place in a log. It gets each event once, or learns that it has missed some. */
export class LogReader implements Reader {
  position: number | undefined;
  readonly #options: ReaderOptions;
  /** What comes before the event at `position`. */
  #opening: Opening | undefined;
  /** The large frame that is on its way. */
  #sending: Chunks | undefined;
  #woken: PromiseWithResolvers<void> | undefined;

  constructor(options: ReaderOptions) {
    const { lastId, log } = options;
    this.#options = options;
    this.position = lastId === undefined ? undefined : log.positionAfter(lastId);
    log.readers.add(this);
  }

  /**
   * Call it for a new client, before its response begins.
   *
   * @throws HearsayError TOO_MANY_REQUESTS
   */
  async start(): Promise<void> {
    if (this.#isOpen) await this.#restart(0);
  }

  /** Ends when the source does, or after `close`. */
  take(): ReturnType<TakePiece> {
    const [{ budget, log, response }, { position }] = [this.#options, this];
    log.wasRead = true;
    if (!this.#isOpen) return undefined;
    if (this.#opening !== undefined) return this.#takeOpening(this.#opening);
    budget.release(response);
    if (this.#sending !== undefined) {
      [this.#sending, this.position] = [undefined, position! + 1];
      return this.#idLine;
    }
    // A restart fails only if the client or the node has gone.
    if (position === undefined || position < log.first)
      return this.#restart(position ?? null).catch(() => this.close());
    const frame = log.frameAt(position);
    if (frame === undefined)
      return log.isEnded ? undefined : (this.#woken = Promise.withResolvers()).promise;
    if (typeof frame !== 'string') return (this.#sending = frame);
    this.position = position + 1;
    return frame + this.#idLine;
  }

  wake(): void {
    this.#woken?.resolve();
  }

  /** This stream now keeps the frame alive, so it counts as its own. */
  handleDrop(frame: Chunks): void {
    const { budget, response } = this.#options;
    if (frame !== this.#sending) return;
    queueMicrotask(() => frame === this.#sending && budget.force(response, frame.length));
  }

  close(): void {
    if (this.#options.log.readers.delete(this)) this.#options.onClose();
    this.wake();
  }

  get #isOpen(): boolean {
    return this.#options.log.readers.has(this);
  }

  get #idLine(): string {
    return idLine(`${this.#options.log.id}.${this.position! - 1}`);
  }

  /** @param from the first event that the client lacks. 0 if it's new, and null if unknown. */
  async #restart(from: number | null): Promise<void> {
    const { budget, log, response } = this.#options;
    const { isPrivate, snapshot } = log.source;
    if (snapshot === undefined) {
      // Older events of a shared log are from before this client, or it may have had them.
      this.position = from || isPrivate === true ? log.first : log.next;
      return this.#open(from === 0 ? [] : [overflowOf(from && this.position - from)]);
    }
    this.position = undefined;
    if (from !== 0) await snapshot.whole?.();
    await budget.reserve(response, await inTurn(() => snapshot.bytes()));
    await inTurn(() => nextTurn()); // The log then has every change that the snapshot has.
    this.position = log.next;
    this.#open(snapshot.take(from && log.next - from));
  }

  #open(notices: Iterable<Notice>): void {
    const ready = this.#options.wantsReady ? [{ type: 'ready' }] : [];
    const rest = [notices, ready].values().flatMap((some) => some);
    this.#opening = { next: rest.next().value, rest };
  }

  /** A client that returns with an id from its middle starts again. */
  #takeOpening({ rest, next }: Opening): Piece {
    const following = next && rest.next().value;
    this.#opening = following && { next: following, rest };
    const id = following === undefined ? this.#idLine : idLine(`${this.#options.log.id}.-`);
    return next === undefined ? id : eventFrame(next, id);
  }
}
