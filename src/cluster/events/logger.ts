import type { LogMethod, TextLogger } from '../../core/logger.ts';
import { printableLines } from '../../core/printable.ts';
import type { ClusterEvent } from './events.ts';

/** Receives log lines. `console` and pino loggers implement this interface. */
export interface Logger extends TextLogger {
  /** If defined, receives each event's log line along with the event, for structured logging. */
  logEvent?(level: 'debug' | 'info' | 'warn' | 'error', text: string, event: ClusterEvent): void;
}

/**
 * Guards the logger that a program has given. Ignores its errors, because its log was the place for
 * them. Replaces control characters, because members and programs choose the names in a line.
 */
export function withoutErrors(logger: Logger): Logger {
  const safely = (log: () => unknown): void => {
    try {
      const result = log();
      if (result instanceof Promise) result.catch(() => {});
    } catch {
      // The next line may succeed.
    }
  };
  const at = (level: LogMethod) => (text: string) =>
    safely(() => logger[level](printableLines(text)));
  return {
    debug: at('debug'),
    info: at('info'),
    warn: at('warn'),
    error: at('error'),
    ...(logger.logEvent && {
      logEvent: (level, text, event) =>
        safely(() => logger.logEvent?.(level, printableLines(text), event)),
    }),
  };
}
