import type { Socket } from 'node:net';
import {
  ANYONE,
  STREAM_BYTES_MAX,
  STREAM_QUEUE_BYTES_MAX,
  decodeOpen,
  encodeGone,
  encodeOpen,
  FrameKind,
  ipOf,
  streamed,
} from '../../core/index.ts';
import type {
  Address,
  NodeId,
  SendFailure,
  Frame,
  StreamOpen,
  StreamLane,
} from '../../core/index.ts';
import { DelayLine } from './delay-line.ts';
import { dialFailure } from './dial-failure.ts';
import type { Direction } from '../../core/network/impairment-settings.ts';
import type { InstanceContext } from './instance-context.ts';
import { UnconfirmedSends, type EncodedSend, type SendListener } from './unconfirmed-sends.ts';
import { codeOf } from './sockets.ts';
import { StreamFrames } from './stream-frames.ts';
import { startsTls, TlsSession } from './stream-tls.ts';

/** Maximum number of bytes that Node.js reads from a socket in one piece. */
const READ_BYTES_MAX = 64 * 1024;

/** Time until an accepted connection must have sent its `open` frame. */
const OPEN_TIMEOUT_MS = 5_000;

/** Maximum duration of one received frame, and of a time without progress in sending. */
const STALL_MS = 10_000;

/** Time without a frame in either direction after which a connection is closed. */
const IDLE_MS = 20_000;

/** Time to send the remaining bytes when the connection is closed. */
const CLOSE_TIMEOUT_MS = 5_000;

export interface ConnectionListener extends SendListener {
  /** Called after the `open` frame was checked: the node is of this cluster, and the one wanted. */
  onOpen(connection: Connection, open: StreamOpen): void;
  onMessage(connection: Connection, body: Uint8Array): void;
  onClosed(connection: Connection): void;
}

type ConnectionState = 'dialling' | 'opening' | 'open' | 'closing' | 'closed';

/** One TCP connection: exchanges `open` frames, then messages, and closes after timeouts. */
export class Connection {
  readonly source: string;
  /** Address of the other node. For an accepted connection, `source` until its `open` frame. */
  #remote: Address;
  /** Undefined until an accepted connection has sent its `open` frame. */
  lane: StreamLane | undefined;
  /** Time of the last frame in either direction. */
  lastFrameAt: number;
  readonly #context: InstanceContext;
  readonly #socket: Socket;
  readonly #listener: ConnectionListener;
  readonly #frames: StreamFrames;
  readonly #tls: TlsSession | undefined;
  readonly #pending: UnconfirmedSends;
  /** Callbacks of `afterSent`, in the order of their positions in the stream. */
  #sentCallbacks: { readonly endOffset: number; readonly onSent: () => void }[] = [];
  /** Delays by impairments, in order. */
  readonly #inbound = new DelayLine();
  readonly #outbound = new DelayLine();
  /** The wanted nodeId. Undefined for an accepted connection. */
  readonly #dialledNodeId: NodeId | undefined;
  #state: ConnectionState;
  #stateSince: number;
  #bytesOut = 0;
  /** Set if this side has closed the connection with a reason. */
  #closeReason: SendFailure | undefined;
  #hasOpened = false;
  #hasReceived = false;
  #errorCode = '';
  #partialFrameSince: number | undefined;
  #drainedBytes = 0;
  #drainedAt: number;

  /** @param dialled undefined for an accepted socket */
  constructor(
    context: InstanceContext,
    socket: Socket,
    listener: ConnectionListener,
    source: string,
    dialled?: { readonly lane: StreamLane; readonly nodeId: NodeId },
  ) {
    const now = context.now();
    this.#context = context;
    this.#socket = socket;
    this.#listener = listener;
    this.#pending = new UnconfirmedSends(listener);
    this.source = source;
    this.#remote = source;
    this.lane = dialled?.lane;
    this.#dialledNodeId = dialled?.nodeId;
    this.#state = dialled === undefined ? 'opening' : 'dialling';
    this.lastFrameAt = now;
    this.#stateSince = now;
    this.#drainedAt = now;
    this.#frames = new StreamFrames(context.keyring, dialled !== undefined, (frame) => {
      this.#writeBytes(frame);
    });
    const tls = context.tls?.();
    this.#tls = tls && new TlsSession(tls, socket);
    socket.setNoDelay(true);
    socket.on('data', (chunk) => {
      if (chunk.length >= READ_BYTES_MAX) this.#pauseReading();
      this.#runDelayed('in', () => this.#handleData(chunk));
    });
    socket.on('error', (error) => {
      this.#errorCode = codeOf(error);
    });
    socket.on('close', () => {
      if (this.#state === 'closing') this.#handleClose();
      else if (this.#state === 'dialling')
        this.#inbound.run(context.impairments.refusalMs(source), () => this.#handleClose());
      else this.#runDelayed('in', () => this.#handleClose());
    });
    if (dialled === undefined) return;
    socket.once('connect', () => this.#runDelayed('in', () => this.#handleConnect()));
    this.#sendOpen(dialled.nodeId);
  }

  /** True if it accepts sends. They are queued until the connection is open. */
  get isUsable(): boolean {
    return this.#state === 'dialling' || this.#state === 'opening' || this.#state === 'open';
  }

  get isOpen(): boolean {
    return this.#state === 'open';
  }

  get isDialling(): boolean {
    return this.#state === 'dialling';
  }

  /** True if this node opened the connection. */
  get isDialled(): boolean {
    return this.#dialledNodeId !== undefined;
  }

  /** True for an accepted connection without a valid `open` frame. */
  get isUnidentified(): boolean {
    return this.#dialledNodeId === undefined && !this.#hasOpened && !this.#socket.destroyed;
  }

  /** Key of the connection. Undefined: none, or not known yet. */
  get keyFingerprint(): string | undefined {
    return this.#frames.fingerprint;
  }

  get hasPending(): boolean {
    return this.#pending.size > 0;
  }

  /** Bytes that are not sent yet. */
  get queuedBytes(): number {
    return this.#socket.writableLength + this.#frames.waitingBytes;
  }

  /** Returns false if the queue is full. */
  send(send: EncodedSend): boolean {
    const queued = this.queuedBytes;
    if (queued > 0 && queued + send.body.length > STREAM_QUEUE_BYTES_MAX) return false;
    const isReused = this.#state === 'open';
    this.#sendFrame(FrameKind.Message, send.body);
    this.#context.counters.framesOut++;
    const sentAt = this.#context.now();
    const end = this.#bytesOut + this.#frames.waitingBytes;
    this.#pending.add({ send, isReused, sentAt, endOffset: end });
    return true;
  }

  /** Calls `onSent` when all sends so far have left this process, or the connection has closed. */
  afterSent(onSent: () => void): void {
    const endOffset = this.#bytesOut + this.#frames.waitingBytes;
    this.#sentCallbacks.push({ endOffset, onSent });
    this.#callAfterSent();
  }

  /** Closes the connection if a timeout is over. Called every second. */
  checkTimeouts(now: number): void {
    if (this.#state === 'closing') {
      if (now - this.#stateSince > CLOSE_TIMEOUT_MS) this.#socket.destroy();
      return;
    }
    if (this.#state === 'open') this.#pending.completeExpired(this.#bytesFlushed, now);
    if (this.isUnidentified && now - this.#stateSince > OPEN_TIMEOUT_MS)
      this.#rejectAndDestroy('unopened');
    else if (this.#partialFrameSince !== undefined && now - this.#partialFrameSince > STALL_MS) {
      this.#rejectAndDestroy('stalled');
    } else if (this.#isStalled(now)) this.destroy('lost');
    else if (now - this.lastFrameAt > IDLE_MS) this.end(this.hasPending ? 'lost' : undefined);
    else if (this.isOpen && this.#tls?.isOutdated(this.#context.tls?.())) this.handleKeyRemoved();
  }

  /** Closes the connection when all bytes are sent. Pending sends fail with `why`, if given. */
  end(why?: SendFailure): void {
    if (!this.isUsable) return;
    this.#setState('closing');
    this.#closeReason ??= why;
    // With unread input, `destroy` would reset the connection, and the last frames would be lost.
    this.#runDelayed('out', () => this.#socket.end());
  }

  /** Closes the connection at once. Pending sends fail with `why`. */
  destroy(why: SendFailure): void {
    if (this.#state === 'closed') return;
    this.#setState('closing');
    this.#closeReason ??= why;
    this.#socket.destroy();
  }

  /** Closes the connection because its key was removed. Sent messages may still arrive. */
  handleKeyRemoved(): void {
    if (!this.isUsable) return;
    const wasOpen = this.#state === 'open';
    this.#pending.handleKeyRemoved(wasOpen);
    if (wasOpen) this.end();
    else this.destroy('lost');
  }

  /** Closes the connection because the instance ends. Pending sends are not reported. */
  shutDown(): void {
    this.#pending.completeAll();
    if (this.#state === 'dialling') this.destroy('local');
    else this.end();
  }

  /**
   * Reads on in the next turn of the event loop. Otherwise Node.js reads up to 2 MB at once, and
   * pings wait until all of it is handled.
   */
  #pauseReading(): void {
    this.#socket.pause();
    setImmediate(() => this.#socket.resume());
  }

  #handleConnect(): void {
    this.#context.counters.inputs++;
    if (this.#state === 'dialling') this.#setState('opening');
  }

  #handleData(chunk: Uint8Array): void {
    this.#context.counters.inputs++;
    this.#context.counters.streamBytesIn += chunk.length;
    if (!this.isUsable || this.#tls?.isVerified === false) return;
    if (!this.#hasReceived && startsTls(chunk)) return this.#rejectAndDestroy('tls-unexpected');
    this.#hasReceived = true;
    this.#frames.push(chunk);
    for (;;) {
      const frame = this.#frames.next();
      if (frame === undefined) break;
      this.lastFrameAt = this.#context.now();
      this.#partialFrameSince = undefined;
      this.#handleFrame(frame);
      if (!this.isUsable) return;
    }
    const { flaw } = this.#frames;
    if (flaw === 'key' || flaw === 'plain') this.#rejectAndEnd(flaw);
    else if (flaw !== undefined) this.#rejectAndDestroy(flaw);
    else if (this.#frames.held === 0) this.#partialFrameSince = undefined;
    else this.#partialFrameSince ??= this.#context.now();
  }

  #handleFrame(frame: Frame): void {
    switch (frame.kind) {
      case FrameKind.Open:
        if (this.#state === 'open') this.#rejectAndDestroy('open');
        else this.#handleOpen(decodeOpen(frame.body, this.#frames.keyId));
        return;
      case FrameKind.Gone:
        // Follows the `open` frame of another node, which has ended the connection already.
        this.#rejectAndDestroy('gone');
        return;
      case FrameKind.Message:
        if (this.#state !== 'open') {
          this.#rejectAndDestroy('unopened');
          return;
        }
        this.#pending.handleResponse(this.#bytesFlushed);
        this.#context.counters.framesIn++;
        this.#listener.onMessage(this, frame.body);
        return;
    }
  }

  #handleOpen(open: StreamOpen | 'version' | 'key' | 'header'): void {
    if (open === 'key') this.#handleWrongKey();
    else if (typeof open === 'string') this.#rejectAndDestroy(open);
    else if (
      this.#context.impairments.streamCut(this.isDialled ? 'out' : 'in', open.address) !== undefined
    )
      this.destroy('lost');
    else if (this.#dialledNodeId === undefined) this.#handleDiallerOpen(open);
    else this.#handleAcceptorOpen(open, this.#dialledNodeId);
  }

  /** Handles the `open` frame of a node with a key, if this node has none. */
  #handleWrongKey(): void {
    if (this.#dialledNodeId !== undefined) {
      this.#rejectAndDestroy('wrong-key');
      return;
    }
    this.#sendOpen(ANYONE);
    this.#rejectAndEnd('key');
  }

  /** Handles the `open` frame of the node that dialled. */
  #handleDiallerOpen(open: StreamOpen): void {
    this.#remote = open.address;
    const { nodeId, clusterHash } = this.#context;
    this.#sendOpen(open.sender, open.lane);
    if (open.clusterHash !== clusterHash) {
      this.#rejectAndEnd('wrong-cluster');
    } else if (open.receiver !== ANYONE && open.receiver !== nodeId) {
      this.#context.counters.misdirected++;
      this.#sendFrame(FrameKind.Gone, encodeGone(open.receiver));
      this.end();
    } else {
      this.lane = open.lane;
      this.#finishOpen(open);
    }
  }

  /** Handles the `open` frame of the dialled node. */
  #handleAcceptorOpen(open: StreamOpen, dialledNodeId: NodeId): void {
    const { nodeId, clusterHash } = this.#context;
    if (open.clusterHash !== clusterHash) this.#rejectAndDestroy('wrong-cluster');
    else if (dialledNodeId !== ANYONE && open.sender !== dialledNodeId) {
      // A wrong NAT rule or load balancer may lead to a member at another address.
      this.destroy(streamed(open.address) === streamed(this.source) ? 'gone' : 'lost');
    } else if (open.receiver !== nodeId || open.lane !== this.lane)
      this.#rejectAndDestroy('header');
    else this.#finishOpen(open);
  }

  #finishOpen(open: StreamOpen): void {
    this.#setState('open');
    this.#hasOpened = true;
    if (this.#dialledNodeId !== undefined) this.#context.counters.dialsOpened++;
    this.#frames.bodyMax = STREAM_BYTES_MAX;
    this.#pending.handleResponse(this.#bytesFlushed);
    this.#listener.onOpen(this, open);
  }

  #sendOpen(receiver: NodeId, lane: StreamLane | undefined = this.lane): void {
    const { nodeId: sender, clusterHash, address } = this.#context;
    const open = { lane: lane ?? 'control', sender, receiver, clusterHash, address };
    this.#sendFrame(FrameKind.Open, encodeOpen(open, this.#frames.keyId));
  }

  #sendFrame(kind: FrameKind, body: Uint8Array): void {
    this.lastFrameAt = this.#context.now();
    this.#frames.write(kind, body);
  }

  #writeBytes(frame: Uint8Array): void {
    this.#bytesOut += frame.length;
    this.#context.counters.streamBytesOut += frame.length;
    this.#runDelayed('out', () => this.#socket.write(frame, this.#callAfterSent));
  }

  readonly #callAfterSent = (): void => {
    const flushed = this.#state === 'closed' ? Infinity : this.#bytesFlushed;
    for (let first = this.#sentCallbacks[0]; first !== undefined; first = this.#sentCallbacks[0]) {
      if (first.endOffset > flushed) return;
      this.#sentCallbacks.shift();
      first.onSent();
    }
  };

  /** Runs the action at once, or later because of an impairment. */
  #runDelayed(direction: Direction, action: () => void): void {
    const { impairments } = this.#context;
    const line = direction === 'in' ? this.#inbound : this.#outbound;
    line.run(impairments.isOn ? impairments.streamMs(direction, this.#remote) : 0, action);
  }

  /** Bytes that the socket has passed to the system. */
  get #bytesFlushed(): number {
    return this.#bytesOut - this.#socket.writableLength;
  }

  /** True if bytes wait, but none was sent for a long time. */
  #isStalled(now: number): boolean {
    if (this.#socket.writableLength === 0 || this.#bytesFlushed !== this.#drainedBytes) {
      this.#drainedBytes = this.#bytesFlushed;
      this.#drainedAt = now;
    }
    return this.#state === 'open' && now - this.#drainedAt > STALL_MS;
  }

  /** Counts a rejection and closes after the frames that tell the other node the reason. */
  #rejectAndEnd(reason: string): void {
    this.#countRejection(reason);
    this.end();
  }

  #rejectAndDestroy(reason: string): void {
    this.#countRejection(reason);
    this.destroy('lost');
  }

  #countRejection(reason: string): void {
    // A node with wrong options dials again and again, each time from another port.
    const sender = this.isDialled ? this.source : ipOf(this.source);
    const source = reason.startsWith('tls-') ? sender : this.source;
    this.#context.rejections.count(reason, source, this.#context.now(), sender);
  }

  #setState(state: ConnectionState): void {
    this.#state = state;
    this.#stateSince = this.#context.now();
  }

  #handleClose(): void {
    this.#context.counters.inputs++;
    const wasDialling = this.#state === 'dialling';
    const isUnanswered = this.#state === 'opening' && !this.#hasReceived;
    this.#state = 'closed';
    this.#listener.onClosed(this);
    const why = this.#closeReason ?? (wasDialling ? dialFailure(this.#errorCode) : 'lost');
    const closedLocally = this.#closeReason !== undefined;
    if (this.#dialledNodeId !== undefined && !this.#hasOpened)
      this.#context.counters.dialsFailed[why]++;
    const tlsFailure = isUnanswered && this.#tls?.failure(this.#errorCode, this.isDialled);
    if (tlsFailure) this.#countRejection(tlsFailure);
    const wasAccepted = isUnanswered && this.isDialled;
    if (wasAccepted && this.#tls === undefined) this.#context.onUnanswered(this.source);
    this.#pending.failAll(why, closedLocally);
    if (wasAccepted) this.#context.tcpBlockDetector.handleDialAccepted(this.source);
    this.#callAfterSent();
  }
}
