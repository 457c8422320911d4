import type { LogMethod, TextLogger } from '../../core/logger.ts';
import type { ClusterEvent } from './events.ts';

/** Receives log lines. `console` and pino loggers have this interface. */
export interface Logger extends TextLogger {
  /** If defined, receives the lines about events together with the event, for structured logs. */
  logEvent?(level: LogMethod, text: string, event: ClusterEvent): void;
}

/** Ignores errors of the logger, because its log was the place for them. */
export function withoutErrors(logger: Logger): Logger {
  const safely = (log: () => unknown): void => {
    try {
      const result = log();
      if (result instanceof Promise) result.catch(() => {});
    } catch {
      // The next line may succeed.
    }
  };
  const at = (level: LogMethod) => (text: string) => safely(() => logger[level](text));
  return {
    debug: at('debug'),
    info: at('info'),
    warn: at('warn'),
    error: at('error'),
    ...(logger.logEvent && {
      logEvent: (...line) => safely(() => logger.logEvent?.(...line)),
    }),
  };
}
