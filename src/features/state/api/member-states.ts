import { decoder } from '../../kit/content.ts';
import { isInline, type HeldValue } from '../entries/value.ts';
import { fromHeld } from './changes.ts';
import type { StateHandle } from './key-value-view.ts';

interface Change {
  readonly name: string;
  readonly key: string;
  /** The old and the new value as unparsed JSON; undefined if absent, binary or large. */
  json(): readonly (string | undefined)[];
}

/** Lets a feature that is built on state read that of any member, without checking arguments. */
export function memberStates(handle: StateHandle) {
  return {
    get(member: string, key: string): unknown {
      const held = handle.feature?.get(member, key);
      return held && fromHeld(held);
    },
    has: (member: string, key: string) => handle.feature?.get(member, key) !== undefined,
    entries: (member: string): Iterable<{ key: string }> => handle.feature?.entries(member) ?? [],
    onChange: (listener: (change: Change) => void) =>
      handle.events.on('state-changed', ({ before, key, name, value }) =>
        listener({ name, key, json: () => [jsonOf(before), jsonOf(value)] }),
      ),
  };
}

function jsonOf(value: HeldValue | undefined): string | undefined {
  return value?.kind === 'json' && isInline(value) ? decoder.decode(value.bytes) : undefined;
}
