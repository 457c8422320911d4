/** Events about one member. */
export const MEMBER_EVENTS = [
  'member-joined',
  'member-rejoined',
  'member-suspected',
  'member-refuted',
  'member-failed',
  'member-left',
  'member-evicted',
  'member-updated',
  'member-unsound',
  'member-sound',
] as const;

/** Events that can start a command. */
export const HOOK_EVENTS = [...MEMBER_EVENTS, 'zone-lost', 'zone-returned'] as const;
