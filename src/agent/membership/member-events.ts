import { MEMBER_EVENTS } from '../../membership/api/node-handle.ts';

/** Events that can start a command. */
export const HOOK_EVENTS = [...MEMBER_EVENTS, 'zone-lost', 'zone-returned'] as const;

/** Events in a batch. Like the `change` event, it ignores suspicions. */
export const BATCH_EVENTS = MEMBER_EVENTS.filter(
  (type) => type !== 'member-suspected' && type !== 'member-refuted',
);
