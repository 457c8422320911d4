/**
 * Counts the bytes sent for events, by purpose. Each topic message is encoded once more when it is
 * sent. Membership is left out, because it costs the same without events.
 */
import { ENVELOPE_BYTES, ByteWriter } from '../../src/core/index.ts';
import { hearsay } from '../../src/cluster/protocol/index.ts';
import { unbatched, type Batch } from '../../src/features/channel/messages.ts';
import type { TopicMessage } from '../../src/features/topics/wire/messages.ts';

/** Encoded bytes. Envelopes are counted separately. */
export interface EventBytes {
  /** Event bodies, including all copies. */
  readonly bodies: number;
  /** Other bytes in packets with bodies: origin, sequence number, topic and link control data. */
  readonly headers: number;
  /** Messages that contain only announcements (IHAVE) or other link control data. */
  readonly announcements: number;
  /** Messages that contain only an acknowledgement. */
  readonly acknowledgements: number;
  /** Requests for missing events, and the replies without the bodies. */
  readonly fetches: number;
  /** Messages that open and close links, and digests of all events. */
  readonly upkeep: number;
  /** 40 B for each message. */
  readonly envelopes: number;
}

export class EventByteCounter {
  readonly #writer = new ByteWriter();
  #bytes = zeroBytes();

  /** Bytes since the last `clear`, divided by the number of deliveries. */
  perDelivery(deliveries: number): EventBytes {
    const bytes = zeroBytes();
    for (const what of CATEGORIES) bytes[what] = this.#bytes[what] / deliveries;
    return bytes;
  }

  clear(): void {
    this.#bytes = zeroBytes();
  }

  /**
   * The hearsay design, with nodes that count here what they send. A topic message is never sent to
   * two nodes, so each is counted once.
   */
  countingDesign(): typeof hearsay {
    return {
      ...hearsay,
      codec: (shared) => {
        const codec = hearsay.codec(shared);
        return {
          ...codec,
          sizeOf: (message) => {
            if (isOfTopics(message) || message.type === 'channel-batch') {
              this.#writer.clear();
              codec.encode(message, this.#writer, shared.book);
              this.#countMessage(message, this.#writer.length);
            }
            return codec.sizeOf(message);
          },
        };
      },
    };
  }

  #countMessage(message: TopicMessage | Batch, bytes: number): void {
    const carried = unbatched(message).filter(isOfTopics);
    const bodies = carried.reduce((sum, each) => sum + bodyBytes(each), 0);
    this.#bytes.bodies += bodies;
    this.#bytes[carried[0] === undefined ? 'acknowledgements' : categoryOf(carried[0])] +=
      bytes - bodies;
    this.#bytes.envelopes += ENVELOPE_BYTES;
  }
}

function categoryOf(message: TopicMessage): Exclude<keyof EventBytes, 'bodies' | 'envelopes'> {
  switch (message.type) {
    case 'topic-flow':
      if (message.runs.length > 0) return 'headers';
      return message.notes.length > 0 ? 'announcements' : 'acknowledgements';
    case 'topic-direct':
      return message.runs.length > 0 ? 'headers' : 'announcements';
    case 'topic-fan-out':
      return 'headers';
    case 'topic-want':
    case 'topic-page':
    case 'topic-doubt':
    case 'topic-word':
      return 'fetches';
    case 'topic-link':
    case 'topic-digest':
    case 'topic-starts':
      return 'upkeep';
  }
}

function bodyBytes(message: TopicMessage): number {
  if (!('runs' in message)) return 0;
  let bytes = 0;
  for (const { events } of message.runs) for (const { body } of events) bytes += body.length;
  return bytes;
}

const CATEGORIES = Object.keys(zeroBytes()) as (keyof EventBytes)[];

function zeroBytes(): Record<keyof EventBytes, number> {
  return {
    bodies: 0,
    headers: 0,
    announcements: 0,
    acknowledgements: 0,
    fetches: 0,
    upkeep: 0,
    envelopes: 0,
  };
}

function isOfTopics(message: { readonly type: string }): message is TopicMessage {
  return message.type.startsWith('topic');
}
