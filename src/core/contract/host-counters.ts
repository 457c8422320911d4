import type { DurationCounts } from './duration-counts.ts';
import type { SendFailure } from './protocol.ts';

/** Traffic of one message type: bodies, without envelopes and frames. */
export interface MessageCounts {
  packets: number;
  packetBytes: number;
  /** Messages sent or received over streams. */
  streamed: number;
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

/** Counters of a live host since it was opened. */
export interface HostCounters {
  /** Delivered messages by type. */
  readonly messagesIn: Readonly<Record<string, Readonly<MessageCounts>>>;
  readonly messagesOut: Readonly<Record<string, Readonly<MessageCounts>>>;
  /** Accepted packets by kind. */
  readonly packetsIn: Readonly<PacketCounts>;
  readonly packetsOut: Readonly<PacketCounts>;
  /** UDP payload in bytes, including rejected packets and those that impairments have lost. */
  readonly packetBytesIn: number;
  readonly packetBytesOut: number;
  /** Bytes read from and written to TCP. */
  readonly streamBytesIn: number;
  readonly streamBytesOut: number;
  /** Messages over streams. */
  readonly framesIn: number;
  readonly framesOut: number;
  /** Connections opened by this node: attempts, successes, and failures by reason. */
  readonly dials: number;
  readonly dialsOpened: number;
  readonly dialsFailed: Readonly<Record<SendFailure, number>>;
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
  /** Packets dropped by impairments that were set on this node. */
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
