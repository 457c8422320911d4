export type { ShownStatus as Status } from '../../src/agent/client/shown-status.ts';

export const STATUSES = ['alive', 'unsound', 'suspect', 'dead', 'left', 'evicted'] as const;
