/** Log levels of an agent. Each includes the later ones. */
export const LOG_LEVELS = ['debug', 'info', 'warn', 'error', 'silent'] as const;
/** Formats of its log lines. */
export const LOG_FORMATS = ['text', 'json'] as const;
