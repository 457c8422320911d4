import type { Socket } from 'node:net';
import type { Address } from '../../core/index.ts';
import type { Direction } from '../../core/network/impairment-settings.ts';
import { DelayLine } from './delay-line.ts';
import { freeBytes } from './free-bytes.ts';
import type { Impairments } from './impairments.ts';

/** Maximum number of bytes that Node.js reads from a socket in one piece. */
const READ_BYTES_MAX = 64 * 1024;

/** Input and output of a TCP socket, in order, with the delays of impairments. */
export class ImpairedSocket {
  /** Address of the other node. For an accepted socket, its source until its `open` frame. */
  remote: Address;
  readonly #socket: Socket;
  readonly #impairments: Impairments;
  readonly #inbound = new DelayLine();
  readonly #outbound = new DelayLine();
  #parts: Uint8Array[] = [];

  constructor(
    socket: Socket,
    impairments: Impairments,
    remote: Address,
    onData: (chunk: Uint8Array) => void,
  ) {
    this.remote = remote;
    this.#socket = socket;
    this.#impairments = impairments;
    socket.on('data', (chunk: Buffer) => {
      if (chunk.length >= READ_BYTES_MAX) this.#pauseReading();
      this.afterInput(() => onData(chunk));
    });
  }

  /** Runs an action for an input, after the inputs before. `isRefusal`: for a failed dial. */
  afterInput(action: () => void, isRefusal = false): void {
    const delayMs = isRefusal ? this.#impairments.refusalMs(this.remote) : this.#delayMs('in');
    this.#inbound.run(delayMs, action);
  }

  /** Frees the bytes later. A part waits for the next bytes, and leaves with them in one call. */
  write(bytes: Uint8Array, onWritten: () => void, isPart: boolean): void {
    this.#parts.push(bytes);
    if (isPart) return;
    const parts = this.#parts;
    this.#parts = [];
    this.#outbound.run(this.#delayMs('out'), () => {
      if (parts.length === 1) {
        this.#socket.write(bytes, onWritten);
        return;
      }
      this.#socket.cork();
      for (const part of parts.slice(0, -1)) this.#socket.write(part);
      this.#socket.write(bytes, (error) => {
        if (!error) for (const part of parts) freeBytes(part);
        onWritten();
      });
      this.#socket.uncork();
    });
  }

  end(): void {
    this.#outbound.run(this.#delayMs('out'), () => this.#socket.end());
  }

  #delayMs(direction: Direction): number {
    return this.#impairments.isOn ? this.#impairments.streamMs(direction, this.remote) : 0;
  }

  /**
   * Reads on in the next turn of the event loop. Otherwise Node.js reads up to 2 MB at once, and
   * pings wait until all of it is handled.
   */
  #pauseReading(): void {
    this.#socket.pause();
    setImmediate(() => this.#socket.resume());
  }
}
