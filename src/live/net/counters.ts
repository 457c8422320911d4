import { newDurationCounts } from '../../core/index.ts';
import type { HostCounters, MessageCounts, PacketCounts } from '../../core/index.ts';

/** Counters since the host was opened; see {@link HostCounters}. */
export class Counters implements HostCounters {
  /** Inputs of any kind, including rejected ones. Late timers let pending input go first. */
  inputs = 0;
  datagrams = 0;
  readonly messagesIn: Record<string, MessageCounts> = {};
  readonly messagesOut: Record<string, MessageCounts> = {};
  readonly packetsIn: PacketCounts = { message: 0, hello: 0, welcome: 0, gone: 0 };
  readonly packetsOut: PacketCounts = { message: 0, hello: 0, welcome: 0, gone: 0 };
  packetBytesIn = 0;
  packetBytesOut = 0;
  streamBytesIn = 0;
  streamBytesOut = 0;
  framesIn = 0;
  framesOut = 0;
  dials = 0;
  dialsOpened = 0;
  readonly dialsFailed = { refused: 0, gone: 0, lost: 0, local: 0 };
  accepts = 0;
  readonly streamTroubles = { silent: 0, unread: 0, descriptors: 0, limit: 0 };
  readonly failures = { refused: 0, gone: 0, lost: 0, local: 0 };
  readonly rejected: Record<string, number> = {};
  misdirected = 0;
  goneIgnored = 0;
  challenges = 0;
  heldDropped = 0;
  packetsDropped = 0;
  packetsImpaired = 0;
  packetsStreamed = 0;
  unroutable = 0;
  readonly loopDelays = newDurationCounts();
  timersLate = 0;
  turnsWaited = 0;
}

export function countMessage(
  table: Record<string, MessageCounts>,
  message: unknown,
  bytes: number,
  isStreamed: boolean,
): void {
  const counts = (table[messageType(message)] ??= {
    packets: 0,
    packetBytes: 0,
    streamed: 0,
    streamedBytes: 0,
  });
  if (isStreamed) {
    counts.streamed++;
    counts.streamedBytes += bytes;
  } else {
    counts.packets++;
    counts.packetBytes += bytes;
  }
}

/** The messages of the included designs have a `type`. Those of other designs need not. */
function messageType(message: unknown): string {
  if (typeof message !== 'object' || message === null || !('type' in message)) return 'message';
  return String(message.type);
}
