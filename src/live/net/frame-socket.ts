import type { Socket } from 'node:net';
import type { Address, FrameKind } from '../../core/index.ts';
import { ImpairedSocket } from './impaired-socket.ts';
import type { InstanceContext } from './instance-context.ts';
import { codeOf } from './error-code.ts';
import { StreamFrames } from './stream-frames.ts';
import { TlsSession } from './stream-tls.ts';

/** Maximum time for which a successor waits until the messages before have arrived. */
const HAND_OVER_MS = 1_000;

/** The layers of one TCP socket: impairments, TLS and frames. Knows how far its output has got. */
export class FrameSocket {
  readonly io: ImpairedSocket;
  readonly frames: StreamFrames;
  readonly tls: TlsSession | undefined;
  /** Code of the error that has closed the socket, or empty. */
  errorCode = '';
  /** Time at which the last frame was written. */
  writtenAt = -Infinity;
  readonly #context: InstanceContext;
  readonly #socket: Socket;
  /** Callbacks of `afterSent`, in the order of their positions in the stream. */
  readonly #sentCallbacks: { readonly endOffset: number; readonly onSent: () => void }[] = [];
  #bytesOut = 0;

  constructor(
    context: InstanceContext,
    socket: Socket,
    source: Address,
    isDialled: boolean,
    onData: (chunk: Uint8Array) => void,
  ) {
    this.#context = context;
    this.#socket = socket;
    this.io = new ImpairedSocket(socket, context.impairments, source, onData);
    const emit = (bytes: Uint8Array, isPart = false): void => {
      this.#bytesOut += bytes.length;
      context.counters.streamBytesOut += bytes.length;
      this.io.write(bytes, this.#handleWritten, isPart);
    };
    this.frames = new StreamFrames(context.keyring, isDialled, emit, context.compress);
    const tls = context.tls?.();
    this.tls = tls && new TlsSession(tls, socket);
    socket.setNoDelay(true);
    socket.on('error', (error) => {
      this.errorCode = codeOf(error);
    });
  }

  /** Position in the stream of the last byte that was written. */
  get endOffset(): number {
    return this.#bytesOut + this.frames.waitingBytes;
  }

  /** Bytes that the socket has passed to the system. */
  get bytesFlushed(): number {
    return this.#bytesOut - this.#socket.writableLength;
  }

  /** True if the system has not taken all bytes. */
  get isBackedUp(): boolean {
    return this.#socket.writableLength > 0;
  }

  write(kind: FrameKind, body: Uint8Array): void {
    this.writtenAt = this.#context.now();
    this.frames.write(kind, body);
  }

  /** Calls `onSent` when all frames so far have left this process. */
  afterSent(onSent: () => void): void {
    this.#sentCallbacks.push({ endOffset: this.endOffset, onSent });
    this.#reportSent();
  }

  /** Calls all callbacks of `afterSent`, because nothing more is sent on this socket. */
  releaseWaiting(): void {
    for (const { onSent } of this.#sentCallbacks.splice(0)) onSent();
  }

  /** Queues the next frames until the returned function is called, or the time is over. */
  hold(): () => void {
    const release = (): void => this.#socket.uncork();
    this.#socket.cork();
    this.#context.timers.after(HAND_OVER_MS, release);
    return release;
  }

  /** Lets the kernel discard what it has not delivered, where that is possible. */
  reset(): void {
    // Node.js cannot reset a TLS socket, nor one that is closing.
    if (this.tls === undefined && !this.#socket.writableEnded) this.#socket.resetAndDestroy();
  }

  readonly #handleWritten = (): void => {
    this.#reportSent();
    // The other node is at work now, so this delays no message.
    this.frames.prepare();
  };

  #reportSent(): void {
    const flushed = this.bytesFlushed;
    for (let first = this.#sentCallbacks[0]; first !== undefined; first = this.#sentCallbacks[0]) {
      if (first.endOffset > flushed) return;
      this.#sentCallbacks.shift();
      first.onSent();
    }
  }
}
