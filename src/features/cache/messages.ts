import type { NodeId } from '../../core/index.ts';
import { ADAPTER_PREFIX } from '../kit/payload.ts';

/** All messages of caches. In a channel. */
export interface CacheMessage {
  readonly type: 'cache-message';
  /** Starts at `MESSAGE_MS`, so it shows how long the message has waited at its sender. */
  readonly remainingMs: number;
  readonly progress: Progress;
  readonly body: Body;
}

/** The changes of the sender's version vector between two of its versions. */
export interface Progress {
  readonly since: number;
  readonly version: number;
  /** `ageMs`: time since the last invalidation of that origin. */
  readonly origins: readonly {
    readonly id: number;
    readonly seq: number;
    readonly ageMs: number;
  }[];
}

export type Body = Sync | Invalidate | Ask | Answer | Done | Ack | Stale;

/** Asks a member for its version vector and its caches. `synced` is the reply. */
export interface Sync {
  readonly kind: 'sync' | 'synced';
  /** The time of the request, by the clock of the member that asks. */
  readonly askedMs: number;
  /** Version of the receiver's vector that the sender knows completely. */
  readonly known: number;
  /**
   * The rings that the sender takes part in. `name`: see {@link ringNameOf}. `movedMs`: time for
   * which the sender has entries from before the last change of owners.
   */
  readonly caches: readonly { readonly name: string; readonly movedMs: number }[];
  /**
   * Whether the member that asks may rely on the list in the reply, see `opening.ts`. A request
   * wants that lease unless it says `false`. A reply says whether it grants one.
   */
  readonly lease?: boolean | undefined;
  /** In a request: asks for `ages`. */
  readonly digest?: Digest | undefined;
  /** In the reply to a request with a `digest`. */
  readonly ages?: Ages | undefined;
}

/** Identifies a list of members: 64 bits, in the format of a nodeId. */
export type Digest = string;

/** How long ago the sender last caught up with each member, see `ages.ts`. */
export interface Ages {
  /** Their nodeIds, or the digest from the request if the sender has the same list. */
  readonly members: Digest | readonly NodeId[];
  /** One age per member, in units of `AGE_STEP_MS` and rounded up, or `UNKNOWN_AGE`. */
  readonly steps: Uint8Array;
}

/** Says which entries are no longer valid. */
export interface Target {
  readonly cache: string;
  readonly scope: 'key' | 'tag' | 'all';
  /** The key or the tag. */
  readonly name: string;
}

/** The reply is `ack`, whose progress confirms it. */
export interface Invalidate extends Target {
  readonly kind: 'invalidate';
  readonly origin: number;
  readonly seq: number;
  /** The new value of a `set`. Only the owner of the key gets it. */
  readonly copy: Copy | undefined;
  /** True for a `set`, which outdates no fill. See `fills.ts`. */
  readonly isSet?: true | undefined;
}

/** Replies to `invalidate`, or to an `ask` that must wait. */
export interface Ack {
  readonly kind: 'ack';
  /** Number of the invalidation if it has removed an entry, and otherwise 0. */
  readonly foundSeq: number;
  /** Number of the invalidation if it has removed nothing, but matches an entry as a pattern. */
  readonly matchedSeq?: number | undefined;
}

export interface Ask {
  readonly kind: 'ask';
  readonly id: number;
  readonly cache: string;
  readonly key: string;
  /** Time that the sender may need for a load. 0: it loads nothing, and waits for no load. */
  readonly loadMs: number;
}

/** Without a copy, it is the turn of the receiver to load. */
export interface Answer {
  readonly kind: 'answer';
  readonly id: number;
  readonly copy: Copy | undefined;
}

/** Ends an `ask`, with the value if the sender has got one. Or see {@link UNASKED_ID}. */
export interface Done {
  /** `unshared`: the value is too large for a message. */
  readonly kind: 'done' | 'failed' | 'unshared';
  readonly id: number;
  readonly cache: string;
  readonly key: string;
  readonly copy: Copy | undefined;
}

/** An expired entry, for the case that its load fails or is overdue. It gets no reply. */
export interface Stale {
  readonly kind: 'stale';
  readonly cache: string;
  readonly key: string;
  readonly copy: Copy | undefined;
  /** Time since it has expired. */
  readonly expiredMs: number;
  /** Time after which the sender counts a load as overdue. */
  readonly patienceMs: number;
  /** Time for which the receiver is to serve the entry instead of loading. */
  readonly backOffMs: number;
}

/** An entry on its way. It has durations instead of times, so clocks need not agree. */
export interface Copy {
  readonly value: Value;
  /** Size of the value on the wire. */
  readonly bytes: number;
  readonly tags: readonly string[];
  /** Time since its load began. */
  readonly ageMs: number;
  /** Time until it expires. */
  readonly leftMs: number;
}

/** Text, whose form `api/value.ts` defines, or bytes. */
export type Value = string | Uint8Array;

export function isReply({ kind }: Body): boolean {
  return kind === 'ack' || kind === 'answer' || kind === 'synced';
}

/** With identities, the right `adapters` must allow this name. */
export function rightOf(cache: string): string {
  return `${ADAPTER_PREFIX}cache/${cache}`;
}

/**
 * The name under which a sync lists a cache. Values travel only between members that list the same
 * name. Invalidations go to all members, and have the plain name.
 */
export function ringNameOf(cache: string, version: string | undefined): string {
  return version === undefined ? cache : `${cache}\0${version}`;
}

/** Returns what the name of a cache and all its ring names have in common. */
export function stemOf(name: string): string {
  const end = name.indexOf('\0');
  return end < 0 ? name : name.slice(0, end);
}

/** A `done` with this id has an entry of a leaving member. */
export const UNASKED_ID = 0;
/** After this time a message is dropped. The next sync shows what was lost. */
export const MESSAGE_MS = 10_000;
/** No entry lives longer, so older invalidations can be forgotten. */
export const TTL_MS_MAX = 24 * 3_600_000;
/** Each sync names all caches of its sender. */
export const CACHES_MAX = 256;
/** The 5 s for which an age is useful fit in one byte. */
export const AGE_STEP_MS = 20;
export const UNKNOWN_AGE = 255;
/** Members in one list of ages, which then takes at most 90 kB. */
export const AGES_MAX = 10_000;
// Together, these limits fit the largest message of a channel.
export const VALUE_BYTES_MAX = 2 ** 20;
export const CACHE_NAME_BYTES_MAX = 128;
export const KEY_BYTES_MAX = 1024;
export const TAG_BYTES_MAX = 256;
export const TAGS_MAX = 64;
export const ORIGINS_MAX = 2048;
