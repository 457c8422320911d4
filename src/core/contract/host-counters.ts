import type { DurationCounts } from './duration-counts.ts';
import type { SendFailure } from './protocol.ts';

/** Traffic for one message type. Sizes exclude headers. */
export interface MessageCounts {
  /** Number of messages carried in UDP packets. */
  packets: number;
  /** Total size of the UDP messages, in bytes. */
  packetBytes: number;
  /** Number of messages carried over TCP. */
  streamed: number;
  /** Total size of the TCP messages, in bytes. */
  streamedBytes: number;
}

/** Packet counts by packet type. */
export interface PacketCounts {
  message: number;
  hello: number;
  welcome: number;
  gone: number;
}

/**
 * Why a TCP connection was abandoned or couldn't be opened:
 *
 * - `silent`: it stopped responding, and was replaced by a new connection.
 * - `unread`: the other node read no data for ten seconds.
 * - `descriptors`: this process has too many open files. Also detected by a periodic check.
 * - `limit`: this node has too many connections in use.
 */
export type StreamTrouble = 'silent' | 'unread' | 'descriptors' | 'limit';

/** This node's network counters since it joined. Packets use UDP, and streams use TCP. */
export interface HostCounters {
  /** Delivered messages by type. */
  readonly messagesIn: Readonly<Record<string, Readonly<MessageCounts>>>;
  /** Sent messages by type. */
  readonly messagesOut: Readonly<Record<string, Readonly<MessageCounts>>>;
  /** Accepted packets by kind. */
  readonly packetsIn: Readonly<PacketCounts>;
  /** Sent packets by kind. */
  readonly packetsOut: Readonly<PacketCounts>;
  /** Bytes of UDP payload received, including packets that were then rejected or dropped. */
  readonly packetBytesIn: number;
  /** Bytes of UDP payload sent. */
  readonly packetBytesOut: number;
  /** Bytes read from TCP. */
  readonly streamBytesIn: number;
  /** Bytes written to TCP. */
  readonly streamBytesOut: number;
  /** Messages received over TCP. */
  readonly framesIn: number;
  /** Messages sent over TCP. */
  readonly framesOut: number;
  /** Outgoing TCP connection attempts. */
  readonly dials: number;
  /** Outgoing TCP connections established. */
  readonly dialsOpened: number;
  /** Failed attempts to open a TCP connection, by reason. */
  readonly dialsFailed: Readonly<Record<SendFailure, number>>;
  /** Incoming TCP connections. */
  readonly accepts: number;
  /** TCP connections that were abandoned or couldn't be opened, by reason. */
  readonly streamTroubles: Readonly<Record<StreamTrouble, number>>;
  /** Sends known to have failed, by reason. */
  readonly failures: Readonly<Record<SendFailure, number>>;
  /** Rejected inputs by reason. */
  readonly rejected: Readonly<Record<string, number>>;
  /** Packets addressed to a previous instance at this address, which is normal after a restart. */
  readonly misdirected: number;
  /** Replies saying that a peer is gone, ignored because this node hadn't contacted it recently. */
  readonly goneIgnored: number;
  /** Unknown senders that had to complete a handshake before their packets were accepted. */
  readonly challenges: number;
  /** Packets dropped because no node at their address answered the handshake. */
  readonly heldDropped: number;
  /** Packets dropped because the socket's or stream's queue was full. */
  readonly packetsDropped: number;
  /** Packets dropped deliberately, by faults injected on this node. */
  readonly packetsImpaired: number;
  /** Packets sent over TCP because UDP isn't working. Also counted in `framesOut`. */
  readonly packetsStreamed: number;
  /** Packets for an address that none of this node's sockets can reach. */
  readonly unroutable: number;
  /** Event loop lag: how late timers fired. */
  readonly loopDelays: Readonly<DurationCounts>;
  /** Timers that fired more than 20 ms late, because the process was paused or starved of CPU. */
  readonly timersLate: number;
  /** Event loop turns in which late timers were deferred until received input was handled. */
  readonly turnsWaited: number;
}
