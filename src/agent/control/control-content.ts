/** Encodes values for the control socket: JSON as `value`, bytes as `base64`. */
import type { Content } from '../../features/kit/content.ts';
import type { JsonContent } from '../client/messages.ts';

export function encodeContent(content: Content | undefined): JsonContent {
  if (content === undefined) return {};
  if (!(content instanceof Uint8Array)) return { value: content };
  return { base64: content.toBase64() };
}

/** Encodes an event of the library for JSON. A change loses its previous value. */
export function encodeNotice(notice: object, names: readonly string[]): object {
  const fields = names.flatMap((name): [string, unknown][] => {
    if (name === 'before' && 'value' in notice) return []; // Reading it would decode it.
    const field = (notice as Record<string, unknown>)[name];
    if (name === 'value') return Object.entries(encodeContent(field as Content | undefined));
    return [[name, field instanceof Error ? field.message : field]];
  });
  return Object.fromEntries(fields);
}

/** Returns undefined if both fields are missing. */
export function decodeContent({ base64, value }: JsonContent): Content | undefined {
  return base64 === undefined ? value : new Uint8Array(Buffer.from(base64, 'base64'));
}
