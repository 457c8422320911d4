/**
 * Direct messages: a request to one member, and its reply until a deadline.
 *
 * A `DirectChannel` for each instance delivers the fragments of both, and `Reassembly` joins them.
 */
import type { MemberInfo } from '../../membership/members/member-info.ts';
import { coverageMark, HearsayError } from '../../core/index.ts';
import type { NodeId, Peer, ResourceUsage, SendFailure } from '../../core/index.ts';
import type { FeatureHandOver } from '../../membership/env.ts';
import { type SendEnv, type DirectOutcome, Timer } from './env.ts';
import type { Member } from '../../membership/events.ts';
import { isLive } from '../../membership/members/member-events.ts';
import type { MembershipView } from '../../membership/members/membership-view.ts';
import { DIRECT_MS_MAX, type DirectMessage, type ReplyKind } from './messages.ts';
import { NO_VALUE } from '../kit/payload.ts';
import type { Feature } from '../kit/feature.ts';
import { DirectChannel, type ChannelTotals, type DirectPayload } from './channel.ts';
import { INCOMPLETE_BYTES_MAX, Reassembly } from './reassembly.ts';

export interface DirectRequest {
  /** Unique among the requests of this instance. */
  readonly id: number;
  /** Name of the member, which may be this node. */
  readonly to: string;
  readonly name: string;
  readonly payload: Uint8Array;
  readonly timeoutMs: number;
}

/** An instance that this node exchanges direct messages with. */
interface Remote {
  readonly name: string;
  readonly nodeId: NodeId;
  readonly channel: DirectChannel;
  usedMs: number;
}

/** A sent or received request without a reply. */
interface UnansweredRequest {
  readonly remote: Remote;
  readonly id: number;
  readonly deadlineMs: number;
}

export class SendFeature implements Feature {
  readonly #view: MembershipView;
  readonly #remotes = new Map<NodeId, Remote>();
  /** Remotes that have unacknowledged fragments. */
  readonly #active = new Set<Remote>();
  readonly #totals: ChannelTotals = { fragments: 0, queuedBytes: 0 };
  readonly #reassembly = new Reassembly();
  readonly #sent = new Map<number, UnansweredRequest>();
  readonly #received = new Map<number, UnansweredRequest & { readonly size: number }>();
  #receivedBytes = 0;
  #receivedCount = 0;
  #rejected = 0;
  #strangers = 0;
  #isTimerSet = false;

  constructor(view: MembershipView) {
    this.#view = view;
  }

  /**
   * Sends a request within the limits of `messages.ts`. The event `direct-ended` follows.
   *
   * @throws HearsayError NO_SUCH_MEMBER, MEMBER_UNREACHABLE or QUEUE_FULL
   */
  send(env: SendEnv, { id, to, name, payload, timeoutMs }: DirectRequest): void {
    const { roster } = this.#view;
    const slot = roster.slot(to);
    const info = roster.info(slot);
    if (info === undefined) {
      throw new HearsayError('NO_SUCH_MEMBER', `send: this node knows no member "${to}"`);
    }
    if (!roster.isLive(slot)) {
      const text = `send: member "${to}" has the status ${roster.status(slot)}: choose a live one`;
      throw new HearsayError('MEMBER_UNREACHABLE', text);
    }
    const remote = this.#remoteOf(env, info);
    if (!remote || this.#sent.size >= REQUESTS_MAX || !this.#hasRoom(remote, payload)) {
      throw new HearsayError('QUEUE_FULL', 'send: too many messages wait: await earlier ones');
    }
    const deadlineMs = env.now + timeoutMs;
    this.#sent.set(id, { remote, id, deadlineMs });
    this.#sendPayload(env, remote, { id, kind: 'request', name, bytes: payload, deadlineMs });
  }

  /** Replies to the event `direct-received` with this number. Does nothing after its deadline. */
  reply(env: SendEnv, number: number, kind: ReplyKind, value: Uint8Array): void {
    const request = this.#takeReceived(number);
    if (request !== undefined) this.#sendReply(env, request, kind, value);
  }

  handleMessage(env: SendEnv, from: Peer, message: DirectMessage): void {
    const { roster } = this.#view;
    const info = roster.info(roster.slotOfPeer(from));
    const remote = info && from !== env.self ? this.#remoteOf(env, info) : undefined;
    if (remote === undefined) {
      coverageMark('sender-unknown');
      this.#strangers++; // Probably a joining node. It sends the fragments again.
      return;
    }
    if (message.type === 'direct-dial') {
      coverageMark('dial-requested');
      remote.channel.forceAck();
    } else {
      for (const fragment of remote.channel.receive(message, env.now)) {
        const payload = this.#reassembly.add(remote.nodeId, fragment, env.now);
        if (payload === undefined) continue;
        const { id, kind, remainingMs } = fragment;
        if (payload !== 'full') this.#handlePayload(env, remote, payload);
        else if (kind !== 'request') this.#rejected++;
        else this.#sendBusy(env, { remote, id, deadlineMs: env.now + remainingMs });
      }
    }
    this.#sendFragments(env, remote);
  }

  handleTimer(env: SendEnv): void {
    this.#isTimerSet = false;
    this.#reassembly.removeExpired(env.now);
    for (const { id, deadlineMs } of this.#sent.values()) {
      if (deadlineMs <= env.now) this.#endRequest(env, id, 'timeout');
    }
    for (const [number, { deadlineMs }] of this.#received) {
      if (deadlineMs <= env.now) this.#takeReceived(number);
    }
    for (const remote of this.#active) {
      const isStalled = remote.channel.checkTimeouts(env.now, this.#view.config.gossipIntervalMs);
      const info = this.#infoOf(remote);
      if (isStalled && info && info.streams !== 'yes') env.send(info.peer, { type: 'direct-dial' });
      this.#sendFragments(env, remote);
    }
    this.#startTimer(env);
  }

  /** Ends requests as soon as the machine of their member reports that the process has ended. */
  handleSendFailure(env: SendEnv, peer: Peer, _token: number, why: SendFailure): void {
    const { roster } = this.#view;
    const info = roster.info(roster.slotOfPeer(peer));
    if (info === undefined) return;
    const hasEnded = why === 'gone' || (why === 'refused' && info.streams === 'yes');
    if (!hasEnded) return;
    coverageMark('receiver-ended');
    this.#endRequestsTo(env, info.nodeId);
  }

  handleMemberChange(env: SendEnv, before: Member | undefined, after: Member | undefined): void {
    if (before === undefined || (after?.nodeId === before.nodeId && isLive(after.status))) return;
    this.#endRequestsTo(env, before.nodeId);
  }

  forgetAll(env: SendEnv): void {
    for (const nodeId of this.#remotes.keys()) this.#endRequestsTo(env, nodeId);
  }

  /**
   * Waits for running handlers and for acknowledgements. The timer retransmits, and each request
   * reports its own failure.
   */
  startHandOver(): FeatureHandOver {
    const running = [...this.#received.keys()];
    const isDone = (): boolean =>
      this.#totals.queuedBytes === 0 && !running.some((number) => this.#received.has(number));
    return { isDone, sendTo: () => {}, undelivered: () => ({}) };
  }

  /** Keeps a channel while a duplicate of its fragments could be within its deadline. */
  removeExpired({ now }: SendEnv): void {
    for (const [nodeId, remote] of this.#remotes) {
      if (now > remote.usedMs + DIRECT_MS_MAX && !this.#infoOf(remote))
        this.#remotes.delete(nodeId);
    }
  }

  resourceUsage(): readonly ResourceUsage[] {
    const rows = [
      ['message channels', this.#remotes.size, REMOTES_MAX],
      ['own messages', this.#sent.size, REQUESTS_MAX],
      ['unanswered messages', this.#received.size, REQUESTS_MAX],
      ['bytes of unanswered messages', this.#receivedBytes, BYTES_MAX],
      ['bytes of queued messages', this.#totals.queuedBytes, BYTES_MAX],
      ['bytes of incomplete messages', this.#reassembly.bytes, INCOMPLETE_BYTES_MAX],
    ] as const;
    return rows.map(([what, count, countMax]) => ({ what, count, countMax }));
  }

  rejectionCounts(): Readonly<Record<string, number>> {
    return { directMessages: this.#rejected, messagesOfNonMembers: this.#strangers };
  }

  #handlePayload(env: SendEnv, remote: Remote, payload: DirectPayload): void {
    const { id, kind, name, bytes, deadlineMs } = payload;
    if (kind !== 'request') {
      if (this.#sent.get(id)?.remote === remote) this.#endRequest(env, id, kind, bytes);
      return;
    }
    const request = { remote, id, deadlineMs, size: bytes.length };
    if (this.#received.size >= REQUESTS_MAX || this.#receivedBytes + bytes.length > BYTES_MAX) {
      return this.#sendBusy(env, request);
    }
    const number = ++this.#receivedCount;
    this.#received.set(number, request);
    this.#receivedBytes += bytes.length;
    const leftMs = Math.max(0, Math.round(deadlineMs - env.now));
    env.emit({ type: 'direct-received', number, name, payload: bytes, from: remote.name, leftMs });
  }

  #sendBusy(env: SendEnv, request: UnansweredRequest): void {
    this.#rejected++;
    this.#sendReply(env, request, 'busy', NO_VALUE);
  }

  #sendReply(env: SendEnv, request: UnansweredRequest, kind: ReplyKind, bytes: Uint8Array): void {
    const { remote, id, deadlineMs } = request;
    // Replies may use all the room, because their handlers have run already.
    if (!this.#hasRoom(remote, bytes, BYTES_MAX)) this.#rejected++;
    else this.#sendPayload(env, remote, { id, kind, name: '', bytes, deadlineMs });
  }

  #sendPayload(env: SendEnv, remote: Remote, payload: DirectPayload): void {
    if (remote.nodeId === this.#view.self.info.nodeId) this.#handlePayload(env, remote, payload);
    else remote.channel.enqueue(payload, env.now);
    this.#sendFragments(env, remote);
  }

  #sendFragments(env: SendEnv, remote: Remote): void {
    const { streamSender } = this.#view;
    const { channel } = remote;
    const peer = this.#infoOf(remote)?.peer;
    if (peer === undefined) channel.clear();
    else if (!channel.isDone && !streamSender.isSending(peer, 'direct-fragments')) {
      streamSender.send(env, peer, 'direct-fragments', channel);
    }
    if (peer === undefined || channel.isIdle) this.#active.delete(remote);
    else this.#active.add(remote);
    this.#startTimer(env);
  }

  #startTimer(env: SendEnv): void {
    const open = this.#active.size + this.#sent.size + this.#received.size + this.#reassembly.bytes;
    if (this.#isTimerSet || open === 0) return;
    this.#isTimerSet = true;
    env.after(CHECK_MS, Timer.DirectCheck);
  }

  #endRequestsTo(env: SendEnv, nodeId: NodeId): void {
    this.#remotes.get(nodeId)?.channel.clear();
    for (const { id, remote } of this.#sent.values()) {
      if (remote.nodeId === nodeId) this.#endRequest(env, id, 'unreachable');
    }
  }

  #endRequest(env: SendEnv, id: number, outcome: DirectOutcome, value = NO_VALUE): void {
    this.#sent.delete(id);
    env.emit({ type: 'direct-ended', id, outcome, value });
  }

  #takeReceived(number: number): UnansweredRequest | undefined {
    const request = this.#received.get(number);
    this.#received.delete(number);
    this.#receivedBytes -= request?.size ?? 0;
    return request;
  }

  #hasRoom({ channel }: Remote, payload: Uint8Array, channelMax = CHANNEL_BYTES_MAX): boolean {
    const size = DirectChannel.queuedSize(payload);
    return channel.queuedBytes + size <= channelMax && this.#totals.queuedBytes + size <= BYTES_MAX;
  }

  /** Returns undefined if there are too many. */
  #remoteOf({ now }: SendEnv, { name, nodeId }: MemberInfo): Remote | undefined {
    let remote = this.#remotes.get(nodeId);
    if (remote === undefined && this.#remotes.size >= REMOTES_MAX) return undefined;
    remote ??= { name, nodeId, channel: new DirectChannel(this.#totals), usedMs: now };
    remote.usedMs = now;
    this.#remotes.set(nodeId, remote);
    return remote;
  }

  /** Returns undefined if the instance was replaced or forgotten. */
  #infoOf({ name, nodeId }: Remote): MemberInfo | undefined {
    const { roster } = this.#view;
    const info = roster.info(roster.slot(name));
    return info?.nodeId === nodeId ? info : undefined;
  }
}

/**
 * Delay of acknowledgements, and precision of deadlines. A timer for each request would pile up.
 */
const CHECK_MS = 20;
/** Open requests in each direction: several seconds of a busy sender. */
const REQUESTS_MAX = 65_536;
/** More instances than a cluster has. */
const REMOTES_MAX = 65_536;
/** Size of the open payloads in each direction. */
const BYTES_MAX = 128 * 2 ** 20;
/** An unreachable member takes at most this much of the queue. */
const CHANNEL_BYTES_MAX = 32 * 2 ** 20;
