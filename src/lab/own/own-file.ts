import { UsageError } from '../../core/index.ts';
import type { GossipProgram } from './gossip-program.ts';

/** A user's file, as the platform has loaded it. */
export interface OwnFile {
  /** Its name without the folder, which is also the name of its design. */
  readonly name: string;
  readonly program: GossipProgram;
  /**
   * Runs code of the file under the limits of the platform.
   *
   * @throws FileError for anything that the code throws
   */
  guard(moment: Moment, run: () => void): void;
}

/** Where and when code of the file runs. */
export interface Moment {
  readonly name: string;
  readonly now: number;
}

/** A fault of a user's file. The message has the line, the node and the time, if they are known. */
export class FileError extends UsageError {
  /** The file, or `file:line`. */
  readonly place: string;

  constructor(place: string, what: string, moment?: Moment) {
    const when = moment === undefined ? '' : `${moment.name} at ${secondsOf(moment.now)} s: `;
    super('BAD_OPTION', `${place}: ${when}${what}`);
    this.place = place;
  }
}

export function secondsOf(ms: number): number {
  return Number((ms / 1000).toFixed(2));
}
