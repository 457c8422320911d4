/** Receives log lines. */
export interface TextLogger {
  debug(text: string): void;
  info(text: string): void;
  warn(text: string): void;
  error(text: string): void;
}

export type LogMethod = keyof TextLogger;

export const SILENT: TextLogger = { debug() {}, info() {}, warn() {}, error() {} };

/** Returns the stack of an error, else its text. */
export function describeError(error: unknown): string {
  return error instanceof Error ? (error.stack ?? error.message) : String(error);
}
