import { fromHeld, type StateChange } from './changes.ts';
import type { StateHandle } from './key-value-view.ts';

/** Lets a feature that is built on state read that of any member, without checking arguments. */
export function memberStates(handle: StateHandle) {
  return {
    get(member: string, key: string): unknown {
      const held = handle.feature?.get(member, key);
      return held && fromHeld(held);
    },
    has: (member: string, key: string) => handle.feature?.get(member, key) !== undefined,
    entries: (member: string): Iterable<{ key: string }> => handle.feature?.entries(member) ?? [],
    onChange: (listener: (change: Pick<StateChange, 'key' | 'name'>) => void) =>
      handle.events.on('state-changed', listener),
  };
}
