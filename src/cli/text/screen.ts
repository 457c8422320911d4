import { paint, paletteOf, type StyledLine, type Palette } from './paint.ts';
import { fitLine } from './width.ts';

/** The used part of `tty.WriteStream`. */
export interface Terminal {
  readonly columns: number;
  readonly rows: number;
  write(text: string): unknown;
  getColorDepth(): number;
  on(event: 'resize', listener: () => void): unknown;
  off(event: 'resize', listener: () => void): unknown;
}

/**
 * Draws lines over the whole terminal and writes only those that have changed. Uses the alternate
 * buffer, so the terminal shows its previous content after `close`.
 */
export class Screen {
  readonly #terminal: Terminal;
  readonly #palette: Palette;
  readonly #render: (rows: number, columns: number) => readonly StyledLine[];
  #shown: string[] = [];
  #open = false;
  #nextFrame: NodeJS.Timeout | undefined;

  constructor(
    terminal: Terminal,
    environment: NodeJS.ProcessEnv,
    render: (rows: number, columns: number) => readonly StyledLine[],
  ) {
    this.#terminal = terminal;
    this.#palette = paletteOf(terminal.getColorDepth(), environment);
    this.#render = render;
  }

  open(): void {
    this.#open = true;
    this.#terminal.write(`${ALTERNATE_ON}${CURSOR_OFF}`);
    this.#terminal.on('resize', this.#resized);
    process.on('SIGTSTP', this.#suspend);
    this.#resized();
  }

  /** Restores the terminal. Further calls do nothing. */
  close(): void {
    if (!this.#open) return;
    this.#open = false;
    clearTimeout(this.#nextFrame);
    this.#nextFrame = undefined;
    process.off('SIGTSTP', this.#suspend);
    this.#terminal.off('resize', this.#resized);
    this.#terminal.write(`${CURSOR_ON}${ALTERNATE_OFF}`);
  }

  /** Draws once for a whole burst of calls. */
  drawSoon(): void {
    this.#nextFrame ??= setTimeout(() => {
      this.#nextFrame = undefined;
      this.draw();
    }, FRAME_MS).unref();
  }

  draw(): void {
    if (!this.#open) return;
    const rows = this.#terminal.rows || ROWS_DEFAULT;
    const columns = this.#terminal.columns || COLUMNS_DEFAULT;
    const lines = this.#render(rows, columns).slice(0, rows);
    let output = '';
    for (let row = 0; row < rows; row++) {
      const text = paint(fitLine(lines[row] ?? [], columns), this.#palette);
      if (this.#shown[row] === text) continue;
      this.#shown[row] = text;
      output += `\u001B[${row + 1};1H${CLEAR_LINE}${text}`;
    }
    if (output !== '') this.#terminal.write(output);
  }

  /** Gives the shell its terminal back after Ctrl-Z. */
  readonly #suspend = (): void => {
    this.close();
    process.kill(process.pid, 'SIGTSTP'); // Returns when the process continues.
    this.open();
  };

  readonly #resized = (): void => {
    this.#shown = [];
    this.#terminal.write(CLEAR_ALL);
    this.draw();
  };
}

/** Terminals in some containers and CI jobs report a size of zero. */
export const COLUMNS_DEFAULT = 80;
const ROWS_DEFAULT = 24;
/** Still looks immediate. */
const FRAME_MS = 100;
const ALTERNATE_ON = '\u001B[?1049h';
const ALTERNATE_OFF = '\u001B[?1049l';
const CURSOR_ON = '\u001B[?25h';
const CURSOR_OFF = '\u001B[?25l';
const CLEAR_ALL = '\u001B[2J';
/** Written before the text: after a text that fills the line it would clear the last column. */
const CLEAR_LINE = '\u001B[2K';
