import { MEMBER_EVENTS } from '../../membership/api/node-handle.ts';

/** Events that can start a command. */
export const HOOK_EVENTS = [...MEMBER_EVENTS, 'zone-lost', 'zone-returned'] as const;
