/** Delivers the crowd's news to the real nodes, as fast as they can take it and without loss. */
import { EventEmitter, once } from 'node:events';
import type { HearsayMessage } from '../../../src/cluster/protocol/features.ts';
import { entryBytes } from '../../../src/features/state/wire/codec.ts';
import type { Entry } from '../../../src/features/state/entries/entry.ts';
import type { MemberUpdate } from '../../../src/membership/members/member-info.ts';
import { updateBytes } from '../../../src/membership/wire/member-codec.ts';
import { paginate, type RealNode } from './wire.ts';

type Send = (to: RealNode, message: HearsayMessage) => void;

export class Gossip {
  /** The real nodes, by name. */
  readonly audience = new Map<string, RealNode>();
  readonly #acks = new EventEmitter().setMaxListeners(0);
  readonly #send: Send;
  #seq = 0;

  constructor(send: Send) {
    this.#send = send;
  }

  spreadUpdates(all: readonly MemberUpdate[]): Promise<void> {
    return this.#spread(
      paginate(all, updateBytes, 'packet', (updates) => ({ type: 'gossip', updates })),
    );
  }

  spreadEntries(all: readonly Entry[]): Promise<void> {
    return this.#spread(
      paginate(all, entryBytes, 'packet', (entries) => ({ type: 'data-gossip', entries })),
    );
  }

  handleAck(seq: number): void {
    this.#acks.emit(String(seq));
  }

  async #spread(packets: readonly HearsayMessage[]): Promise<void> {
    const deliver = async (node: RealNode): Promise<void> => {
      for (let i = 0; i < packets.length; i += WINDOW_PACKETS) {
        for (const packet of packets.slice(i, i + WINDOW_PACKETS)) this.#send(node, packet);
        if (!(await this.#ping(node))) return;
      }
    };
    await Promise.all(Array.from(this.audience.values(), deliver));
  }

  /** An ack proves that the node has handled all earlier packets. */
  #ping(node: RealNode): Promise<boolean> {
    const seq = ++this.#seq;
    this.#send(node, { type: 'ping', seq, updates: [] });
    const acked = once(this.#acks, String(seq), { signal: AbortSignal.timeout(ACK_MS_MAX) });
    return acked.then(
      () => true,
      () => false,
    );
  }
}

/** Well within a socket's receive buffer. */
const WINDOW_PACKETS = 8;
/** A node that takes longer has probably been killed. */
const ACK_MS_MAX = 10_000;
