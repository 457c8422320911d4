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
  return readThrown(error, (thrown) =>
    thrown instanceof Error ? (thrown.stack ?? thrown.message) : String(thrown),
  );
}

/** A program can throw anything, such as an object without `toString`, or whose getters throw. */
export function readThrown<T>(thrown: unknown, read: (thrown: unknown) => T): T {
  try {
    return read(thrown);
  } catch {
    return read("a value that can't be converted to a string");
  }
}
