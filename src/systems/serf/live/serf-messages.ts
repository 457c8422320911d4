import type { Address } from '../../../core/index.ts';
import type { SerfUpdate } from '../messages.ts';

/** First byte of a message of Serf, inside a user message of memberlist. */
export const SerfType = {
  Leave: 0,
  Join: 1,
  PushPull: 2,
  Event: 3,
  Query: 4,
  Answer: 5,
} as const;

/** In a query: each receiver confirms it. In an answer: it is such a confirmation. */
export const ACK_FLAG = 1;

/** This node, as others address it. */
export interface OwnMember {
  readonly name: string;
  readonly address: Address;
  readonly tags: Readonly<Record<string, string>>;
}

/** Bytes of received updates, to pass them on unchanged. */
export type Originals = WeakMap<SerfUpdate, Uint8Array>;

/** `meta` has the versions first, and their number before them. */
export function tagsOfMeta(meta: Uint8Array): Uint8Array {
  return meta.subarray(1 + (meta[0] ?? 0));
}
