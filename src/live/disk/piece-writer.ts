import fs from 'node:fs';
import { promisify } from 'node:util';
import { writeFully } from './disk.ts';

/** Writes a new file in pieces, each on disk before the next. Methods throw system errors. */
export class PieceWriter {
  readonly fd: number;
  /** Size of the file without the current piece. */
  bytes = 0;
  #piece: Uint8Array[] = [];
  #pieceBytes = 0;

  constructor(path: string) {
    // The writer of an unfinished file may still run. It must not write to this one.
    fs.rmSync(path, { force: true });
    this.fd = fs.openSync(path, 'w+', 0o600);
  }

  get isFull(): boolean {
    return this.#pieceBytes >= PIECE_BYTES;
  }

  add(data: Uint8Array): void {
    this.#piece.push(data);
    this.#pieceBytes += data.length;
  }

  /** Writes the piece without blocking the process. */
  async flush(): Promise<void> {
    const data = this.#takePiece();
    for (let done = 0; done < data.length;) {
      const { bytesWritten } = await promisify(fs.write)(
        this.fd,
        data,
        done,
        data.length - done,
        this.bytes,
      );
      done += bytesWritten;
      this.bytes += bytesWritten;
    }
    await promisify(fs.fdatasync)(this.fd);
  }

  /** Blocks until the piece is on disk. */
  flushNow(): void {
    const data = this.#takePiece();
    if (data.length === 0) return;
    writeFully(this.fd, data, this.bytes);
    this.bytes += data.length;
    fs.fsyncSync(this.fd);
  }

  close(): void {
    fs.closeSync(this.fd);
  }

  #takePiece(): Uint8Array {
    const data = Buffer.concat(this.#piece);
    this.#piece = [];
    this.#pieceBytes = 0;
    return data;
  }
}

/** Small enough that the process encodes and copies it within milliseconds. */
const PIECE_BYTES = 2 ** 20;
