/** Encodes values for the control socket: JSON as `value`, bytes as `base64`. */
import type { Content } from '../../features/kit/content.ts';
import type { MapChange, StateChange } from '../../features/state/api/changes.ts';
import type { Overflow } from '../../features/kit/event-stream.ts';
import type { JsonContent, WatchNotice } from '../client/messages.ts';

export function encodeContent(content: Content | undefined): JsonContent {
  if (content === undefined) return {};
  if (!(content instanceof Uint8Array)) return { value: content };
  return { base64: content.toBase64() };
}

/** Encodes a change of the state or the map, without the previous value. */
export function encodeChange(change: StateChange | MapChange): Exclude<WatchNotice, Overflow> {
  const { value, before: _, ...rest } = change;
  return { ...rest, ...encodeContent(value) };
}

/** Returns undefined if both fields are missing. */
export function decodeContent({ base64, value }: JsonContent): Content | undefined {
  return base64 === undefined ? value : new Uint8Array(Buffer.from(base64, 'base64'));
}
