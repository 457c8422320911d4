import { equalBytes, hashText, mix32 } from '../../core/index.ts';
import type { NodeId, Peer, Proof, Status } from '../../core/index.ts';
import type { Accusation } from './accusation.ts';

/**
 * The data that only the member itself can change.
 *
 * An *instance* is (generation, nodeId). Its incarnation increases with each change or refutation,
 * so (instance, incarnation) uniquely identifies the content.
 */
export interface MemberInfo {
  readonly name: string;
  readonly nodeId: NodeId;
  /** Route to the member: its advertised address and nodeId. */
  readonly peer: Peer;
  /** Start time of this instance in whole milliseconds since 1970, 0 … 2^48 − 1. */
  readonly generation: number;
  /** First generation that this instance announced. It never increases. */
  readonly firstGeneration: number;
  /** 0 … 2^32 − 1. */
  readonly incarnation: number;
  /** `yes`: TCP connections can reach the member. */
  readonly streams: Streams;
  /** At most {@link TAGS_BYTES_MAX} bytes in total. */
  readonly tags: Tags;
  /** The name's slot in the {@link MemberInterner}; −1 if no view in this process has it. */
  readonly slot: number;
  /** Maximum size on the wire. Computed once, by the codec. */
  readonly bytes: number;
  /** 32-bit hash of (name, instance, incarnation). Checksums are sums of these hashes. */
  readonly hash: number;
  /** Only with signed identities. Also covers `left` and `evicted`, which the evictor signs. */
  readonly proof?: Proof | undefined;
}

/**
 * What gossip carries about one member: its own data and what others observed.
 *
 * Immutable, because all views and packets share one object.
 */
export interface MemberUpdate {
  readonly info: MemberInfo;
  readonly status: Status;
  /** Accusers of a suspect or dead member, at most K + 1. Otherwise empty. */
  readonly accusers: readonly Accusation[];
  /** Time since the member died or left, in ms. 0 for live members. */
  readonly ageMs: number;
}

/** Whether other members can open TCP connections to a member. `unknown` before the first try. */
export type Streams = 'unknown' | 'yes' | 'no';
/** Labels of a member or a service, such as `{ role: 'db' }`. All values are strings. */
export type Tags = Readonly<Record<string, string>>;

export const NAME_BYTES_MAX = 128;
export const TAGS_BYTES_MAX = 512;
export const GENERATION_MAX = 2 ** 48 - 1;
export const INCARNATION_MAX = 2 ** 32 - 1;
/** Some 35 years: far longer than tombstones are kept, and a growing age stays in range. */
export const AGE_MS_MAX = 2 ** 40;
export const NO_ACCUSERS: readonly Accusation[] = [];

/** Update that a live member sends about itself. */
export function aliveUpdate(info: MemberInfo): MemberUpdate {
  return { info, status: 'alive', accusers: NO_ACCUSERS, ageMs: 0 };
}

/** Copies an update. A spread would give it another hidden class in V8, which slows all readers. */
export function changedUpdate(update: MemberUpdate, changes: Partial<MemberUpdate>): MemberUpdate {
  const { info = update.info, status = update.status } = changes;
  const { accusers = update.accusers, ageMs = update.ageMs } = changes;
  return { info, status, accusers, ageMs };
}

export function makeMemberInfo(fields: Omit<MemberInfo, 'hash'>): MemberInfo {
  const { name, nodeId, generation, incarnation } = fields;
  const generationBits = mix32(generation % 2 ** 32) ^ Math.floor(generation / 2 ** 32);
  const instanceHash = hashText(nodeId, hashText(name, generationBits));
  const hash = mix32(instanceHash ^ Math.imul(incarnation, 0x9e3779b1));
  return {
    name,
    nodeId,
    peer: fields.peer,
    generation,
    firstGeneration: fields.firstGeneration,
    incarnation,
    streams: fields.streams,
    tags: fields.tags,
    slot: fields.slot,
    bytes: fields.bytes,
    hash,
  };
}

export function equalMemberInfo(a: MemberInfo, b: MemberInfo): boolean {
  return (
    a === b ||
    (a.hash === b.hash &&
      a.incarnation === b.incarnation &&
      a.generation === b.generation &&
      a.nodeId === b.nodeId &&
      a.name === b.name &&
      a.peer === b.peer &&
      a.firstGeneration === b.firstGeneration &&
      a.streams === b.streams &&
      equalBytes(a.proof?.signature, b.proof?.signature) &&
      equalTags(a.tags, b.tags))
  );
}

/** True if a running member has got another certificate, and so perhaps another role. */
export function isRenewal(before: MemberInfo | undefined, { nodeId, proof }: MemberInfo): boolean {
  if (proof === undefined || before?.nodeId !== nodeId) return false;
  return !equalBytes(before.proof?.certificate, proof.certificate);
}

export function equalTags(a: Tags, b: Tags): boolean {
  if (a === b) return true;
  const keys = Object.keys(a);
  return (
    keys.length === Object.keys(b).length &&
    keys.every((key) => Object.hasOwn(b, key) && a[key] === b[key])
  );
}

/** True if `tags` contains all of `where`. */
export function hasTags(tags: Tags, where: Tags): boolean {
  return Object.keys(where).every((key) => tags[key] === where[key] && Object.hasOwn(tags, key));
}

/** The tag `zone`. Members without it share the zone with the empty name. */
export function zoneOf({ tags }: { readonly tags: Tags }): string {
  return tags['zone'] ?? '';
}
