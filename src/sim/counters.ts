/** Counters of a run. */
export interface Counters {
  /** Handler and command calls. */
  events: number;
  /** Packets sent, including those of the hello exchange. */
  packets: number;
  /** Bytes sent in packets and streams, including encryption envelopes and framing. */
  bytes: number;
  /** In wire mode: encoded bytes without envelopes. */
  bytesEncoded: number;
  /** In wire mode: encoded bytes of messages in packets, without envelopes. */
  packetBytesEncoded: number;
  /** Packets lost by the network or stopped by a partition. */
  packetsLost: number;
  /** Packets that arrived at a closed socket or at another instance. */
  packetsMissed: number;
  /** Messages that the host dropped because a corrupting network made them unreadable. */
  messagesRejected: number;
  /** With encryption: packets rejected as replayed or too old. */
  packetsReplayed: number;
  /** With encryption: packets that waited until their sender had answered a challenge. */
  challenges: number;
  /** Packets dropped because the receiver's nodeId stayed unknown or it's in another cluster. */
  packetsDropped: number;
  /** Messages passed to `sendReliably`. */
  streamMessages: number;
  /** Connections dialled. */
  dials: number;
  /** Sends known to have failed: calls of `unreachable`. */
  failures: number;
}

export function zeroCounters(): Counters {
  return {
    events: 0,
    packets: 0,
    bytes: 0,
    bytesEncoded: 0,
    packetBytesEncoded: 0,
    packetsLost: 0,
    packetsMissed: 0,
    messagesRejected: 0,
    packetsReplayed: 0,
    challenges: 0,
    packetsDropped: 0,
    streamMessages: 0,
    dials: 0,
    failures: 0,
  };
}

/** Counts the messages and bytes that each node sends, by packet and by stream. */
export class NodeTraffic {
  readonly #messages: number[] = [];
  readonly #bytes: number[] = [];

  count(node: number, messages: number, bytes: number): void {
    this.#messages[node] = this.messagesOf(node) + messages;
    this.#bytes[node] = this.bytesOf(node) + bytes;
  }

  messagesOf(node: number): number {
    return this.#messages[node] ?? 0;
  }

  bytesOf(node: number): number {
    return this.#bytes[node] ?? 0;
  }
}
