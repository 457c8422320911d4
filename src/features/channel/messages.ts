import type { NodeId } from '../../core/index.ts';
import type { Message } from '../../membership/wire/messages.ts';

/** Messages that open a channel and carry the messages of other features. */
export type ChannelMessage = Batch | ChannelHello | ChannelDial | ChannelRelay | ChannelPart;

/** Sequenced messages and an acknowledgement. Sent over a stream. */
export interface Batch {
  /** Only 0.9 sends `direct-fragments`, until it gets a hello. It carries only fragments. */
  readonly type: 'channel-batch' | 'direct-fragments';
  /** Next sequence number that the sender expects. */
  readonly ack: number;
  /** True if messages arrived out of order, so everything from `ack` on must be resent. */
  readonly hasGap: boolean;
  readonly wantsAck: boolean;
  /** Messages below this number are never sent again. */
  readonly oldest: number;
  /** Number of the first message in this batch. */
  readonly seq: number;
  /** The sender's monotonic clock, in whole ms. 0 in `direct-fragments`. */
  readonly sentMs: number;
  /** An element is undefined for a dropped message or a clock probe. */
  readonly messages: readonly (Message | undefined)[];
}

/** Reply to a `ping` with the number 0. Sent as a packet. */
export interface ChannelHello {
  readonly type: 'channel-hello';
}

/** Asks a member that's unreachable over TCP to connect back. Sent as a packet. */
export interface ChannelDial {
  readonly type: 'direct-dial';
}

/** A batch on its way to a third member, or from there to its receiver. In a channel. */
export interface ChannelRelay {
  readonly type: 'channel-relay' | 'channel-relayed';
  /** The receiver of the batch; in `channel-relayed`, its sender. */
  readonly name: string;
  readonly nodeId: NodeId;
  /** The encoded batch. With identities its sender has signed it. */
  readonly body: Uint8Array;
}

/** A piece of an encoded message that exceeds a batch. In a channel. */
export interface ChannelPart {
  readonly type: 'channel-part';
  /** Size of the whole message. With identities its sender has signed it. */
  readonly length: number;
  readonly offset: number;
  readonly bytes: Uint8Array;
}

/** A value of 1 MiB, with room for its fields and signatures. */
export const MESSAGE_BYTES_MAX = 2 ** 20 + 2 ** 16;

/** The only message that is queued before its channel is open. */
export const FRAGMENT_TYPE = 'direct-fragment' as const;

/** The messages that a batch carries; any other message itself. For observers of the network. */
export function unbatched(message: Message): readonly Message[] {
  if (message.type !== 'channel-batch') return [message];
  return (message as Batch).messages.filter((each) => each !== undefined);
}
