import { UsageError } from '../../core/index.ts';
import type { GossipModule, LabProgram } from './gossip-program.ts';

/** A user's file, as the platform has loaded it. */
export interface OwnFile extends Omit<GossipModule, 'default'> {
  /** Its name without the folder, which is also the name of its design. */
  readonly name: string;
  readonly program: LabProgram;
  /**
   * Runs code of the file under the limits of the platform.
   *
   * @throws FileError for anything that the code throws
   */
  guard(moment: Moment, run: () => void): void;
  /** Set if the platform may reuse `measure` and `done` for several runs without reloading them. */
  readonly isReused?: boolean;
  /** Returns `file:line` for something that the file threw, or just the file. */
  placeOf(thrown: unknown): string;
  /** Formats the arguments of `node.log`. */
  format(...parts: unknown[]): string;
}

/** Where and when code of the file runs. */
export interface Moment {
  /** A node, `measure()`, `check()` or `done()`. */
  readonly name: string;
  readonly now: number;
  /** Set for the functions that are called once per round. */
  readonly round?: number;
}

/** A bug in a user's file. The message has the line, the node and the time, if they are known. */
export class FileError extends UsageError {
  /** The file, or `file:line`. */
  readonly place: string;

  constructor(place: string, what: string, moment?: Moment) {
    super('BAD_OPTION', `${place}: ${moment ? `${momentText(moment)}: ` : ''}${what}`);
    this.place = place;
  }
}

/** A bad return value or export. No stack leads to it, so its line is found by its source text. */
export class ResultError extends Error {
  readonly source: string;

  constructor(what: string, source: unknown) {
    super(what);
    this.source = String(source);
  }
}

export function momentText({ name, now, round }: Moment): string {
  return `${name} ${round === undefined ? `at ${secondsOf(now)} s` : `in round ${round}`}`;
}

export function thrownText(thrown: unknown): string {
  return thrown instanceof Error && /^(Assertion)?Error$/.test(thrown.name)
    ? thrown.message
    : String(thrown);
}

export function secondsOf(ms: number): number {
  return Number((ms / 1000).toFixed(2));
}
