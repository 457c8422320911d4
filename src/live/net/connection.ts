import type { Socket } from 'node:net';
import {
  ANYONE,
  NOBODY,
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
  Disconnection,
  NodeId,
  Peer,
  SendFailure,
  Frame,
  StreamOpen,
  StreamLane,
  StreamTrouble,
} from '../../core/index.ts';
import { IDLE_MS, RECEIPT_MS, SILENCE_MS } from '../../core/transport/connection-rules.ts';
import type { ConnectionEnd } from '../../core/transport/connection-rules.ts';
import { dialFailure, lacksDescriptors } from './dial-failure.ts';
import { ImpairedSocket } from './impaired-socket.ts';
import type { InstanceContext } from './instance-context.ts';
import { UnconfirmedSends, type EncodedSend, type SendListener } from './unconfirmed-sends.ts';
import { codeOf } from './sockets.ts';
import { StreamFrames } from './stream-frames.ts';
import { startsTls, TlsSession } from './stream-tls.ts';

/** Time until an accepted connection must have sent its `open` frame. */
const OPEN_TIMEOUT_MS = 5_000;

/** Maximum duration of one received frame, and of a time without progress in sending. */
const STALL_MS = 10_000;

/** Time to send the remaining bytes when the connection is closed. */
const CLOSE_TIMEOUT_MS = 5_000;

/** Maximum time for which a successor waits until the messages before have arrived. */
const HAND_OVER_MS = 1_000;

/** Interval of the kernel's keep-alive probes. Firewalls forget idle flows after some minutes. */
const KEEP_ALIVE_MS = 60_000;

const NO_BYTES = new Uint8Array(0);

export interface ConnectionListener extends SendListener {
  /** Called after the `open` frame was checked: the node is of this cluster, and the one wanted. */
  onOpen(connection: Connection, open: StreamOpen): void;
  onMessage(connection: Connection, body: Uint8Array): void;
  /** Called when the connection needs `checkTimeouts` again. */
  onBusy(): void;
  onTrouble(address: Address, reason: StreamTrouble): void;
  onClosed(connection: Connection): void;
}

/** `draining`: this node sends no more, and reads until the other node has closed, too. */
type ConnectionState = 'dialling' | 'opening' | 'open' | 'draining' | 'closing' | 'closed';

/** One TCP connection: exchanges `open` frames, then messages, and closes after timeouts. */
export class Connection implements ConnectionEnd {
  readonly source: string;
  readonly createdAt: number;
  openedAt = Infinity;
  /** True if this node has dialled it only to learn when it closes. */
  readonly isWatch: boolean;
  /** Routes that the listener has pinned for it. The dialled one is the first. */
  readonly peers: Peer[] = [];
  /** The route in the `open` frame of the other node. */
  sender = NOBODY;
  /** Undefined until an accepted connection has sent its `open` frame. */
  lane: StreamLane | undefined;
  /** Time of the last frame in either direction. */
  lastFrameAt: number;
  readonly #context: InstanceContext;
  readonly #socket: Socket;
  readonly #io: ImpairedSocket;
  readonly #listener: ConnectionListener;
  readonly #frames: StreamFrames;
  readonly #tls: TlsSession | undefined;
  readonly #pending: UnconfirmedSends;
  /** Callbacks of `afterSent`, in the order of their positions in the stream. */
  #sentCallbacks: { readonly endOffset: number; readonly onSent: () => void }[] = [];
  /** The wanted nodeId. Undefined for an accepted connection. */
  readonly #dialledNodeId: NodeId | undefined;
  #state: ConnectionState;
  #stateSince: number;
  #bytesOut = 0;
  /** Set if this side has closed the connection with a reason. */
  #closeReason: SendFailure | undefined;
  #hasCarriedMessage = false;
  #hasReceived = false;
  #errorCode = '';
  #partialFrameSince: number | undefined;
  #drainedBytes = 0;
  #drainedAt: number;
  #isBackedUp = false;
  #receivedAt = -Infinity;
  #writtenAt = -Infinity;
  /** Start of the wait for an answer. Infinity if the other node owes none. */
  #owedSince = Infinity;
  /** Lets the successor send. Set while this connection drains. */
  #releaseSuccessor: (() => void) | undefined;

  /** @param dialled undefined for an accepted socket */
  constructor(
    context: InstanceContext,
    socket: Socket,
    listener: ConnectionListener,
    source: string,
    dialled?: { readonly lane: StreamLane; readonly nodeId: NodeId; readonly isWatch: boolean },
  ) {
    const now = context.now();
    this.#context = context;
    this.#socket = socket;
    this.#listener = listener;
    this.#pending = new UnconfirmedSends(listener);
    this.source = source;
    this.createdAt = now;
    this.isWatch = dialled?.isWatch ?? false;
    this.lane = dialled?.lane;
    this.#dialledNodeId = dialled?.nodeId;
    this.#state = dialled === undefined ? 'opening' : 'dialling';
    this.lastFrameAt = now;
    this.#stateSince = now;
    this.#drainedAt = now;
    this.#io = new ImpairedSocket(socket, context.impairments, source, (chunk) => {
      this.#handleData(chunk);
    });
    this.#frames = new StreamFrames(context.keyring, dialled !== undefined, (bytes, isPart) => {
      this.#writeBytes(bytes, isPart);
    });
    const tls = context.tls?.();
    this.#tls = tls && new TlsSession(tls, socket);
    socket.setNoDelay(true);
    socket.on('error', (error) => {
      this.#errorCode = codeOf(error);
    });
    socket.on('close', () => {
      if (this.#state === 'closing') this.#handleClose();
      else this.#io.afterInput(() => this.#handleClose(), this.isDialling);
    });
    if (dialled === undefined) return;
    socket.once('connect', () => this.#io.afterInput(() => this.#handleConnect()));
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

  /** True while no byte has left this node. */
  get isConnecting(): boolean {
    return this.#socket.connecting;
  }

  /** True if only input or a send can change it: a watch, at either end. */
  get isAtRest(): boolean {
    return this.#isWatchEnd && this.#partialFrameSince === undefined && this.#tls === undefined;
  }

  /** Says how the connection has ended. */
  get disconnection(): Disconnection {
    if (!this.#hasOpened || this.#closeReason !== undefined) return 'failed';
    return this.#socket.readableEnded && this.#errorCode === '' ? 'closed' : 'reset';
  }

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
    this.#noteMessage();
    const sentAt = this.#writtenAt;
    const owesAnswer = isReused && sentAt - this.#receivedAt >= RECEIPT_MS;
    if (owesAnswer && sentAt < this.#owedSince) this.#owedSince = sentAt;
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

  /** True if an answer is overdue. */
  isSilent(now: number): boolean {
    return now - this.#owedSince > SILENCE_MS && this.isUsable;
  }

  /** True if an answer is overdue, and the other node answers all that it receives. */
  isBroken(now: number): boolean {
    return this.isSilent(now) && this.#isAnswerCertain;
  }

  /** Closes the connection if a timeout is over. Called every second, unless it is at rest. */
  checkTimeouts(now: number): void {
    if (!this.isUsable) {
      const timeoutMs = this.#state === 'draining' ? IDLE_MS : CLOSE_TIMEOUT_MS;
      if (now - this.#stateSince > timeoutMs) this.#socket.destroy();
      return;
    }
    if (this.isOpen && (this.#owedSince === Infinity || !this.#isAnswerCertain))
      this.#pending.completeExpired(this.#bytesFlushed, now);
    if (this.isUnidentified && now - this.#stateSince > OPEN_TIMEOUT_MS)
      this.#rejectAndDestroy('unopened');
    else if (this.#partialFrameSince !== undefined && now - this.#partialFrameSince > STALL_MS) {
      this.#rejectAndDestroy('stalled');
    } else if (this.#isStalled(now)) {
      this.destroy('lost');
      this.#listener.onTrouble(this.#io.remote, 'unread');
    } else if (!this.#isWatchEnd && now - Math.min(this.lastFrameAt, this.#owedSince) > IDLE_MS) {
      this.end(this.hasPending ? 'lost' : undefined);
    } else if (this.isOpen && this.#tls?.isOutdated(this.#context.tls?.())) this.handleKeyRemoved();
  }

  /**
   * Closes the connection, because its routes use another one now. Sends that cannot have arrived
   * are repeated. If they may still arrive, the successor waits for them, to keep the order.
   */
  handOver(successor: Connection): void {
    if (this.isConnecting || this.isBroken(this.#context.now())) {
      const unansweredSince = this.isOpen ? this.#owedSince : -Infinity;
      if (this.isConnecting) this.destroy('local');
      else this.reset();
      this.#pending.repeatAll(unansweredSince);
    } else {
      this.#setState('draining');
      this.#io.end();
      this.#releaseSuccessor = successor.#hold();
    }
    for (const { onSent } of this.#sentCallbacks.splice(0)) onSent();
  }

  /** Closes the connection at once, and lets the kernel discard what it has not delivered. */
  reset(): void {
    // Node.js cannot reset a TLS socket, nor one that is closing.
    if (this.#tls === undefined && !this.#socket.writableEnded) this.#socket.resetAndDestroy();
    this.destroy('lost');
  }

  /** Closes the connection when all bytes are sent. Pending sends fail with `why`, if given. */
  end(why?: SendFailure): void {
    if (!this.isUsable) return;
    this.#setState('closing');
    this.#closeReason ??= why;
    // With unread input, `destroy` would reset the connection, and the last frames would be lost.
    this.#io.end();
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
    if (this.isDialling || !this.#hasCarriedMessage) this.destroy('local');
    else this.end();
  }

  #handleConnect(): void {
    this.#context.counters.inputs++;
    if (this.#state !== 'dialling') return;
    this.#setState('opening');
    this.#owedSince = this.#stateSince;
  }

  #handleData(chunk: Uint8Array): void {
    this.#context.counters.inputs++;
    this.#context.counters.streamBytesIn += chunk.length;
    if (!this.#isReading || this.#tls?.isVerified === false) return;
    if (!this.#hasReceived && startsTls(chunk)) return this.#rejectAndDestroy('tls-unexpected');
    this.#hasReceived = true;
    const { counters } = this.#context;
    const { framesIn } = counters;
    const now = (this.#receivedAt = this.#context.now());
    this.#owedSince = this.isDialled && !this.#hasOpened ? now : Infinity;
    this.#frames.push(chunk);
    for (;;) {
      const frame = this.#frames.next();
      if (frame === undefined) break;
      this.lastFrameAt = now;
      this.#partialFrameSince = undefined;
      this.#handleFrame(frame);
      if (!this.#isReading) return;
    }
    const { flaw } = this.#frames;
    if (flaw === 'key' || flaw === 'plain') this.#rejectAndEnd(flaw);
    else if (flaw !== undefined) this.#rejectAndDestroy(flaw);
    else if (this.#frames.held > 0) {
      this.#partialFrameSince ??= this.#context.now();
      this.#listener.onBusy();
    }
    const hasMessageBytes = counters.framesIn !== framesIn || this.#frames.held > 0;
    const isReceiptDue = hasMessageBytes && now - this.#writtenAt >= RECEIPT_MS;
    if (isReceiptDue && this.isOpen && this.#frames.hasReceipts)
      this.#sendFrame(FrameKind.Receipt, NO_BYTES);
  }

  #handleFrame(frame: Frame): void {
    switch (frame.kind) {
      case FrameKind.Open:
        if (this.#hasOpened) this.#rejectAndDestroy('open');
        else this.#handleOpen(decodeOpen(frame.body, this.#frames.keyId));
        return;
      case FrameKind.Gone:
        // Follows the `open` frame of another node, which has ended the connection already.
        this.#rejectAndDestroy('gone');
        return;
      case FrameKind.Receipt:
      case FrameKind.Message:
        if (!this.#hasOpened) return this.#rejectAndDestroy('unopened');
        this.#pending.handleResponse(this.#bytesFlushed);
        if (frame.kind === FrameKind.Receipt) return;
        this.#noteMessage();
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
    this.#io.remote = open.address;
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
    this.openedAt = this.#stateSince;
    this.#owedSince = Infinity;
    if (this.lane === 'control') this.#socket.setKeepAlive(true, KEEP_ALIVE_MS);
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
    this.lastFrameAt = this.#writtenAt = this.#context.now();
    this.#frames.write(kind, body);
  }

  #writeBytes(frame: Uint8Array, isPart = false): void {
    this.#bytesOut += frame.length;
    this.#context.counters.streamBytesOut += frame.length;
    this.#io.write(frame, this.#callAfterSent, isPart);
  }

  readonly #callAfterSent = (): void => {
    const flushed = this.#state === 'closed' ? Infinity : this.#bytesFlushed;
    for (let first = this.#sentCallbacks[0]; first !== undefined; first = this.#sentCallbacks[0]) {
      if (first.endOffset > flushed) return;
      this.#sentCallbacks.shift();
      first.onSent();
    }
  };

  /** Bytes that the socket has passed to the system. */
  get #bytesFlushed(): number {
    return this.#bytesOut - this.#socket.writableLength;
  }

  get #hasOpened(): boolean {
    return this.openedAt < Infinity;
  }

  get #isReading(): boolean {
    return this.#state !== 'closing' && this.#state !== 'closed';
  }

  /** All releases answer an `open` frame, but not all send receipts. */
  get #isAnswerCertain(): boolean {
    return !this.#hasOpened || this.#frames.hasReceipts;
  }

  /** The other node does not announce a watch: it is a connection that never carries a message. */
  get #isWatchEnd(): boolean {
    const mayBeWatched = !this.isDialled && this.lane === 'control' && !this.#hasCarriedMessage;
    return this.isOpen && (this.isWatch || mayBeWatched);
  }

  #noteMessage(): void {
    this.#hasCarriedMessage = true;
    this.#listener.onBusy();
  }

  /** Queues the next sends until the returned function is called, or the time is over. */
  #hold(): () => void {
    const release = (): void => this.#socket.uncork();
    this.#socket.cork();
    this.#context.timers.after(HAND_OVER_MS, release);
    return release;
  }

  /** True if bytes wait, but for a long time none was sent and no receipt came. */
  #isStalled(now: number): boolean {
    const hasDrained = this.#bytesFlushed !== this.#drainedBytes;
    // Without receipts, only room in the kernel's full buffer shows that a slow link works.
    if (hasDrained && this.#isBackedUp && !this.#isAnswerCertain) this.#owedSince = Infinity;
    this.#isBackedUp = this.#socket.writableLength > 0;
    this.#drainedBytes = this.#bytesFlushed;
    if (hasDrained || !this.#isBackedUp) this.#drainedAt = now;
    else if (this.#frames.hasReceipts)
      this.#drainedAt = Math.max(this.#drainedAt, this.#receivedAt);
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
    const wasDraining = this.#state === 'draining';
    this.#state = 'closed';
    this.#listener.onClosed(this);
    // The other node closes in order after it has read all.
    if (wasDraining && this.disconnection === 'closed') this.#pending.completeAll();
    this.#releaseSuccessor?.();
    const why = this.#closeReason ?? (wasDialling ? dialFailure(this.#errorCode) : 'lost');
    const closedLocally = this.#closeReason !== undefined || wasDraining;
    if (lacksDescriptors(this.#errorCode)) this.#listener.onTrouble(this.source, 'descriptors');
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
