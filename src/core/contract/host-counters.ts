import type { DurationCounts } from './duration-counts.ts';
import type { SendFailure } from './protocol.ts';

/** Traffic of one message type. Sizes do not include headers. */
export interface MessageCounts {
  /** Number of messages in UDP packets. */
  packets: number;
  /** Bytes of the messages in UDP packets. */
  packetBytes: number;
  /** Number of messages over TCP. */
  streamed: number;
  /** Bytes of the messages over TCP. */
  streamedBytes: number;
}

/** Packets by the kind in their envelope. */
export interface PacketCounts {
  message: number;
  hello: number;
  welcome: number;
  gone: number;
}

/**
 * Why a connection was given up or not dialled:
 * - `silent`: it owed an answer, and a new one opened meanwhile.
 * - `unread`: the other node took no data for ten seconds.
 * - `descriptors`: this process has too many open files. A periodic check counts, too.
 * - `limit`: this node has too many connections in use.
 */
export type StreamTrouble = 'silent' | 'unread' | 'descriptors' | 'limit';

/** Network counters of this node since it joined. Packets use UDP, and streams use TCP. */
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
  /** Attempts of this node to open a TCP connection. */
  readonly dials: number;
  /** TCP connections that this node has opened. */
  readonly dialsOpened: number;
  /** Failed attempts to open a TCP connection, by reason. */
  readonly dialsFailed: Readonly<Record<SendFailure, number>>;
  /** Incoming TCP connections. */
  readonly accepts: number;
  /** Connections that were given up or not dialled, by reason. */
  readonly streamTroubles: Readonly<Record<StreamTrouble, number>>;
  /** Sends known to have failed, by reason. */
  readonly failures: Readonly<Record<SendFailure, number>>;
  /** Rejected inputs by reason. */
  readonly rejected: Readonly<Record<string, number>>;
  /** Packets for an earlier instance at this address: usual after a restart. */
  readonly misdirected: number;
  /** `gone` replies for a route that is unknown or was not used recently. */
  readonly goneIgnored: number;
  /** Unknown senders that had to answer a hello before their packets were accepted. */
  readonly challenges: number;
  /** Packets dropped because no node answered the hello at their address. */
  readonly heldDropped: number;
  /** Packets dropped because too many waited for the socket or the stream. */
  readonly packetsDropped: number;
  /** Packets dropped on purpose, by faults that an experiment has set on this node. */
  readonly packetsImpaired: number;
  /** Packets sent over a stream because UDP does not work. Also counted as frames. */
  readonly packetsStreamed: number;
  /** Packets to an address that no socket of this node can reach. */
  readonly unroutable: number;
  /** Time by which the event loop ran timers too late. */
  readonly loopDelays: Readonly<DurationCounts>;
  /** Timers that ran more than 20 ms late, because the process was paused or lacked CPU. */
  readonly timersLate: number;
  /** Event loop turns in which late timers waited until received input was handled. */
  readonly turnsWaited: number;
}
