/**
 * Writes lines to a standard stream without waiting for its reader. Lines are dropped and counted
 * while the disk is full, the reader of the pipe has stopped or ended, or the terminal is paused.
 */
export class LineWriter {
  readonly #stream: StandardStream;
  readonly #lostLine: (count: number) => string;
  #lost = 0;

  /**
   * @param stream must have a listener for errors
   * @param lostLine returns the line that reports lost ones
   */
  constructor(stream: StandardStream, lostLine = (count: number) => `… ${count} lines lost\n`) {
    this.#stream = stream;
    this.#lostLine = lostLine;
    // Node.js waits for terminals, so Ctrl-S would stop the process. There is no public option.
    stream._handle?.setBlocking?.(false);
  }

  /** @param line ends with a line break */
  write(line: string): void {
    if (this.#stream.writableLength > WAITING_BYTES_MAX) {
      this.#lost++;
      return;
    }
    const lost = this.#lost;
    this.#lost = 0;
    this.#stream.write(lost === 0 ? line : this.#lostLine(lost) + line, (error) => {
      if (error) this.#lost += lost + 1;
    });
  }
}

export interface StandardStream {
  readonly writableLength: number;
  write(text: string, done: (error?: Error | null) => void): unknown;
  readonly _handle?: { setBlocking?(isBlocking: boolean): unknown };
}

/** Enough for a burst of 10,000 lines. */
const WAITING_BYTES_MAX = 2 ** 20;
