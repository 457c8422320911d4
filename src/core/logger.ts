/** Receives log lines. */
export interface TextLogger {
  /** Logs a detail for debugging. */
  debug(text: string): void;
  /** Logs a routine event. */
  info(text: string): void;
  /** Logs a problem that may need attention. */
  warn(text: string): void;
  /** Logs a failure. */
  error(text: string): void;
}

export type LogMethod = keyof TextLogger;

export const SILENT: TextLogger = { debug() {}, info() {}, warn() {}, error() {} };

/** Returns the stack of an error, else its text. */
export function describeError(error: unknown): string {
  return error instanceof Error ? (error.stack ?? error.message) : String(error);
}
