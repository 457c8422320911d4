/** The messages with which a seed admits a crowd together, see `joining/crowd.ts`. */
import { ANYONE, readAddress, readNodeId, writeAddress, writeNodeId } from '../../core/index.ts';
import type { Address, NodeId, Reader, Writer } from '../../core/index.ts';
import { extendedCodec } from './feature-codec.ts';
import { readRoute, type Route } from './member-codec.ts';

export type WaveMessage = WaveInvite | WaveOffer | Wave | WaveDone;

/** Follows `admit`: send your own entry now, and wait for a wave. */
export interface WaveInvite {
  readonly type: 'wave-invite';
  /** Members to join through if the seed fails. */
  readonly contacts: readonly Address[];
}

/** From a parent in the tree. Answered by a `join-digest`. */
export interface WaveOffer {
  readonly type: 'wave-offer';
}

/** Follows a parent's pages. The receiver now has all that the seed knew when the wave began. */
export interface Wave {
  readonly type: 'wave';
  readonly seed: NodeId;
  /** New nodes that have announced that they can pass it on. */
  readonly relays: readonly Route[];
  /** Other members, which get an ordinary push-pull. */
  readonly leaves: readonly Route[];
}

/** Tells the seed that its wave has arrived. Answered by an empty `page`, which ends the join. */
export interface WaveDone {
  readonly type: 'wave-done';
}

/** The nodes that a wave still has to reach. */
export type Subtree = Pick<Wave, 'relays' | 'leaves'>;

export const waveCodec = extendedCodec<WaveMessage>({
  numbers: { 'wave-invite': 108, 'wave-offer': 109, wave: 110, 'wave-done': 111 },
  write(message, to) {
    if (message.type === 'wave-invite') writeItems(to, message.contacts, writeAddress);
    if (message.type !== 'wave') return;
    writeNodeId(to, message.seed);
    writeItems(to, message.relays, writeRoute);
    writeItems(to, message.leaves, writeRoute);
  },
  read(type, from) {
    if (type === 'wave-invite')
      return { type, contacts: readItems(from, CONTACTS_MAX, readAddress) };
    if (type !== 'wave') return { type };
    const seed = readNodeId(from);
    const relays = readItems(from, SUBTREE_MAX, readRoute);
    const leaves = readItems(from, SUBTREE_MAX - relays.length, readRoute);
    return seed === ANYONE ? undefined : { type, seed, relays, leaves };
  },
});

function writeItems<T>(
  to: Writer,
  items: readonly T[],
  write: (to: Writer, item: T) => void,
): void {
  to.varint(items.length);
  for (const item of items) write(to, item);
}

function readItems<T>(from: Reader, max: number, read: (from: Reader) => T): T[] {
  const count = from.varint();
  if (count > max) from.fail();
  const items: T[] = [];
  while (items.length < count && from.ok) items.push(read(from));
  return items;
}

function writeRoute(to: Writer, { address, nodeId }: Route): void {
  writeAddress(to, address);
  writeNodeId(to, nodeId);
}

/** Two rounds of join requests, in case the first contacts have failed too. */
export const CONTACTS_MAX = 4;
/** Fits one stream message, even with IPv6 addresses and a signature. */
export const SUBTREE_MAX = 2048;
