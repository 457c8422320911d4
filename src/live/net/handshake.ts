import { ANYONE, decodeOpen, encodeGone, encodeOpen, FrameKind } from '../../core/index.ts';
import { streamed } from '../../core/index.ts';
import type { Address, NodeId, SendFailure, StreamLane, StreamOpen } from '../../core/index.ts';
import type { FrameSocket } from './frame-socket.ts';
import type { InstanceContext } from './instance-context.ts';

/** What a connection is dialled for. */
export interface Dial {
  readonly lane: StreamLane;
  /** The wanted node, or `ANYONE`. */
  readonly nodeId: NodeId;
  /** True if it only serves to learn when the connection closes. */
  readonly isWatch: boolean;
}

/** Says how to close a connection that must not be used. */
export interface Refusal {
  /** Reason to count and report. Undefined if the input was valid. */
  readonly rejection?: string;
  /** Failure of the pending sends. Undefined: close in order, because frames tell the reason. */
  readonly why?: SendFailure;
}

/** Exchange of `open` frames: checks that the other node is of this cluster, and the one wanted. */
export class Handshake {
  readonly #context: InstanceContext;
  readonly #wire: FrameSocket;
  readonly #source: Address;
  readonly #dial: Dial | undefined;

  /** A dialler sends its `open` frame at once. `dial` is undefined for an accepted socket. */
  constructor(context: InstanceContext, wire: FrameSocket, source: Address, dial?: Dial) {
    this.#context = context;
    this.#wire = wire;
    this.#source = source;
    this.#dial = dial;
    if (dial !== undefined) this.#sendOpen(dial.nodeId, dial.lane);
  }

  /** Checks the `open` frame of the other node. An acceptor answers it. */
  handleOpen(body: Uint8Array): StreamOpen | Refusal {
    const dial = this.#dial;
    const open = decodeOpen(body, this.#wire.frames.keyId);
    if (open === 'key') return this.#handleWrongKey();
    if (typeof open === 'string') return { rejection: open, why: 'lost' };
    const cut = this.#context.impairments.streamCut(dial ? 'out' : 'in', open.address);
    if (cut !== undefined) return { why: 'lost' };
    return dial ? this.#handleAcceptorOpen(open, dial) : this.#handleDiallerOpen(open);
  }

  /** Handles the `open` frame of a node with a key, if this node has none. */
  #handleWrongKey(): Refusal {
    if (this.#dial !== undefined) return { rejection: 'wrong-key', why: 'lost' };
    this.#sendOpen(ANYONE, 'control');
    return { rejection: 'key' };
  }

  #handleDiallerOpen(open: StreamOpen): StreamOpen | Refusal {
    const { nodeId, clusterHash, counters } = this.#context;
    this.#wire.io.remote = open.address;
    this.#sendOpen(open.sender, open.lane);
    if (open.clusterHash !== clusterHash) return { rejection: 'wrong-cluster' };
    if (open.receiver === ANYONE || open.receiver === nodeId) return open;
    counters.misdirected++;
    this.#wire.write(FrameKind.Gone, encodeGone(open.receiver));
    return {};
  }

  #handleAcceptorOpen(open: StreamOpen, dial: Dial): StreamOpen | Refusal {
    const { nodeId, clusterHash } = this.#context;
    if (open.clusterHash !== clusterHash) return { rejection: 'wrong-cluster', why: 'lost' };
    if (dial.nodeId !== ANYONE && open.sender !== dial.nodeId) {
      // A wrong NAT rule or load balancer may lead to a member at another address.
      return { why: streamed(open.address) === streamed(this.#source) ? 'gone' : 'lost' };
    }
    const isAnswer = open.receiver === nodeId && open.lane === dial.lane;
    return isAnswer ? open : { rejection: 'header', why: 'lost' };
  }

  #sendOpen(receiver: NodeId, lane: StreamLane): void {
    const { nodeId: sender, clusterHash, address } = this.#context;
    const open = { lane, sender, receiver, clusterHash, address };
    this.#wire.write(FrameKind.Open, encodeOpen(open, this.#wire.frames.keyId));
  }
}
