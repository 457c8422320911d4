/** An event of a topic, as sent and as stored. Immutable. */
import {
  NODE_ID_BYTES,
  proofBytes,
  UsageError,
  textBytes,
  varintBytes,
} from '../../../core/index.ts';
import type { NodeId, Proof } from '../../../core/index.ts';

export interface PublishedEvent {
  readonly seq: number;
  /** Last sequence number of this item; above `seq` for a pack or a `skipped` range. */
  readonly last: number;
  /**
   * - `whole`: includes its body.
   * - `packed`: several consecutive events on one topic; see `event-pack.ts`.
   * - `skipped`: no body, because newer events with the same keys replaced it.
   * - `named`: the body is too large for a packet, so receivers fetch it.
   */
  readonly form: 'whole' | 'packed' | 'skipped' | 'named';
  readonly topic: string;
  /** Replaces older unsent events with the same topic and key. '' if the event has no key. */
  readonly key: string;
  readonly format: Format;
  readonly body: Uint8Array;
  /** The path so far, if tracing was requested. */
  readonly trace: readonly Hop[] | undefined;
  /** Only set with signed identities. */
  readonly proof?: Proof | undefined;
  /** Maximum size on the wire. */
  readonly bytes: number;
}

/** Encoding of a body: raw bytes, or JSON in UTF-8. */
export type Format = 'bytes' | 'json';

/** Never reordered: the index is the number on the wire. */
export const EVENT_PATHS = ['eager', 'retransmit', 'fetch', 'replay'] as const;
/** The way an event reached the next node. */
export type EventPath = (typeof EVENT_PATHS)[number];

/** One node on the path of a traced event. */
export interface Hop {
  readonly by: NodeId;
  /** Whole milliseconds between receipt and forwarding. */
  readonly heldMs: number;
  readonly path: EventPath;
}

/** The publisher: one instance of a member. */
export interface Origin {
  readonly nodeId: NodeId;
  readonly name: string;
}

export function makePublishedEvent(
  event: Omit<PublishedEvent, 'bytes' | 'last'>,
  last = event.seq,
): PublishedEvent {
  // No spread: V8 is slow to add fields to a copy, and this runs for each received event.
  const { body, form, format, key, proof, seq, topic, trace } = event;
  const bytes = publishedEventBytes(event) + (last > seq ? varintBytes(last - seq) : 0);
  return { seq, last, form, topic, key, format, body, trace, proof, bytes };
}

/** Stands for events that newer ones with the same keys have replaced. */
export function supersededRange(seq: number, last = seq): PublishedEvent {
  return makePublishedEvent({ ...EMPTY_EVENT, form: 'skipped', seq }, last);
}

/** Announces an event with a body too large for a packet. */
export function withoutBody(seq: number): PublishedEvent {
  return makePublishedEvent({ ...EMPTY_EVENT, form: 'named', seq });
}

function publishedEventBytes(event: Omit<PublishedEvent, 'bytes' | 'last'>): number {
  let bytes = 1 + varintBytes(event.seq);
  if (event.form !== 'whole' && event.form !== 'packed') return bytes;
  const topicBytes = textBytes(event.topic);
  bytes +=
    varintBytes(topicBytes) + topicBytes + varintBytes(event.body.length) + event.body.length;
  if (event.key !== '') bytes += varintBytes(textBytes(event.key)) + textBytes(event.key);
  if (event.trace !== undefined) bytes += 1 + event.trace.length * HOP_BYTES;
  return bytes + proofBytes(event.proof);
}

/** @throws UsageError BAD_TOPIC */
export function checkTopic(topic: string): void {
  const bytes = typeof topic === 'string' ? textBytes(topic) : 0;
  if (bytes >= 1 && bytes <= TOPIC_BYTES_MAX && !/\p{Surrogate}/u.test(topic)) return;
  throw new UsageError(
    'BAD_TOPIC',
    `topic: expected a string of 1 to ${TOPIC_BYTES_MAX} bytes (got ${typeof topic}, ${bytes} B)`,
  );
}

/** @throws UsageError BAD_OPTION */
export function checkKey(key: string): void {
  const isText = typeof key === 'string' && !/\p{Surrogate}/u.test(key);
  if (isText && textBytes(key) <= KEY_BYTES_MAX) return;
  throw new UsageError('BAD_OPTION', `key: expected a string of at most ${KEY_BYTES_MAX} bytes`);
}

/** @throws UsageError EVENT_TOO_LARGE */
export function checkBody(body: Uint8Array): void {
  if (body.length <= BODY_BYTES_MAX) return;
  throw new UsageError(
    'EVENT_TOO_LARGE',
    `the event is ${body.length} bytes, but the limit is ${BODY_BYTES_MAX}: store larger ` +
      'values in cluster.map or cluster.state, and watch their key',
  );
}

/** True if only a channel can carry the event. */
export function isLarge({ body, proof }: PublishedEvent): boolean {
  return body.length > streamedBytesMax(proof !== undefined);
}

/** A stream message, less 1 kB for topic, key and trace, and 1 kB for signatures. */
export function streamedBytesMax(isSigned: boolean): number {
  return (isSigned ? 62 : 63) * 1024;
}

export const TOPIC_BYTES_MAX = 128;
export const KEY_BYTES_MAX = 128;
/** Placeholder for events that have no key. */
export const EMPTY_KEY = '';
/** The largest value that a channel carries. */
export const BODY_BYTES_MAX = 2 ** 20;
/** Time for which a channel tries to send a large event: enough for two at 150 kbit/s. */
export const LARGE_LIFETIME_MS = 120_000;
/** A longer path would mean that the event runs in circles. */
export const HOPS_MAX = 32;

/** NodeId, path and `heldMs`. */
const HOP_BYTES = NODE_ID_BYTES + 1 + 4;

const EMPTY_EVENT: Omit<PublishedEvent, 'bytes' | 'seq' | 'last' | 'form'> = {
  topic: '',
  key: '',
  format: 'bytes',
  body: new Uint8Array(0),
  trace: undefined,
};
