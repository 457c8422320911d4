/**
 * Direct messages: a request to one member, and its reply until a deadline.
 *
 * The channel to the member carries the fragments of both, and `Reassembly` joins them.
 */
import { isLive, Alarm, coverageMark, HearsayError } from '../../core/index.ts';
import type { NodeId, Peer, ResourceUsage, SendFailure } from '../../core/index.ts';
import type { FeatureHandOver } from '../../membership/contract/env.ts';
import type { Member } from '../../membership/contract/events.ts';
import type { MemberInfo } from '../../membership/members/member-info.ts';
import type { FeatureView } from '../../membership/list/feature-view.ts';
import { FRAGMENT_TYPE } from '../channel/messages.ts';
import type { Channels } from '../channel/protocol.ts';
import type { Feature } from '../kit/feature.ts';
import { NO_VALUE } from '../kit/payload.ts';
import { Timer, type DirectOutcome, type SendEnv } from './env.ts';
import {
  FORBIDDEN,
  NO_REPLY_ID,
  type DirectPayload,
  type Fragment,
  type ReplyKind,
} from './messages.ts';
import { hasShare, OpenRequests, type OpenRequest } from './open-requests.ts';
import { INCOMPLETE_BYTES_MAX, Reassembly } from './reassembly.ts';
import { acceptsSender } from '../../membership/node-identity.ts';

export interface DirectRequest {
  /** Unique among the requests of this instance. `NO_REPLY_ID` if it wants no reply. */
  readonly id: number;
  /** Name of the member, which may be this node. */
  readonly to: string;
  readonly name: string;
  readonly payload: Uint8Array;
  readonly timeoutMs: number;
}

export class SendFeature implements Feature {
  readonly #view: FeatureView;
  readonly #channels: Channels;
  readonly #reassembly = new Reassembly();
  /** By id. */
  readonly #sent = new OpenRequests(REQUESTS_MAX, Infinity);
  /** By the number in their event. */
  readonly #received = new OpenRequests(REQUESTS_MAX, BYTES_MAX);
  /** Members that have left, with the time until which their last replies may arrive. */
  readonly #departed = new Map<NodeId, number>();
  #receivedCount = 0;
  #rejected = 0;
  readonly #checks = new Alarm(Timer.DirectCheck);

  constructor(view: FeatureView, channels: Channels) {
    this.#view = view;
    this.#channels = channels;
  }

  /**
   * Sends a request within the limits of `messages.ts`. If it wants a reply, the event
   * `direct-ended` follows.
   *
   * @throws HearsayError NOT_PERMITTED, NO_SUCH_MEMBER, MEMBER_UNREACHABLE or QUEUE_FULL
   */
  send(env: SendEnv, { id, to, name, payload, timeoutMs }: DirectRequest): void {
    const { roster, self } = this.#view;
    self.signer?.checkRole('send', name);
    const slot = roster.slot(to);
    const member = roster.info(slot);
    if (member === undefined) {
      throw new HearsayError('NO_SUCH_MEMBER', `send: unknown member "${to}"`);
    }
    if (!roster.isLive(slot)) {
      const text = `send: member "${to}" has status "${roster.status(slot)}": choose a live member`;
      throw new HearsayError('MEMBER_UNREACHABLE', text);
    }
    const deadlineMs = env.now + timeoutMs;
    const isAccepted =
      this.#hasRoom(member, payload, CHANNEL_BYTES_MAX) &&
      (id === NO_REPLY_ID || this.#sent.add(id, { member, id, deadlineMs, bytes: 0 }));
    if (!isAccepted) {
      const text = `send: too many messages are queued for "${to}": wait for some to finish`;
      throw new HearsayError('QUEUE_FULL', text);
    }
    this.#sendPayload(env, member, { id, kind: 'request', name, bytes: payload, deadlineMs });
    this.#startTimer(env);
  }

  /** Replies to the event `direct-received` with this number. Does nothing after its deadline. */
  reply(env: SendEnv, number: number, kind: ReplyKind, value: Uint8Array): void {
    const request = this.#received.take(number);
    if (request !== undefined) this.#sendReply(env, request, kind, value);
  }

  handleMessage(env: SendEnv, from: Peer, fragment: Fragment, waitedMs = 0): void {
    const { roster } = this.#view;
    const member = roster.info(roster.slotOfPeer(from));
    if (member === undefined) return;
    const payload = this.#reassembly.add(member.nodeId, fragment, env.now);
    const { id, kind, remainingMs } = fragment;
    if (typeof payload === 'object') this.#handlePayload(env, member, payload, waitedMs);
    else if (payload === 'full' && kind !== 'request') this.#rejected++;
    else if (payload === 'full')
      this.#sendBusy(env, { member, id, deadlineMs: env.now + remainingMs, bytes: 0 });
    this.#startTimer(env);
  }

  handleTimer(env: SendEnv): void {
    this.#checks.handleTimer(env.now);
    this.#reassembly.removeExpired(env.now);
    for (const id of this.#sent.expired(env.now)) this.#endRequest(env, id, 'timeout');
    for (const number of this.#received.expired(env.now)) this.#received.take(number);
    for (const [nodeId, untilMs] of this.#departed) {
      if (untilMs <= env.now) this.#endRequestsTo(env, nodeId);
    }
    this.#startTimer(env);
  }

  /** Ends requests as soon as the machine of their member reports that the process has ended. */
  handleSendFailure(env: SendEnv, peer: Peer, _token: number, why: SendFailure): void {
    const { roster } = this.#view;
    const info = roster.info(roster.slotOfPeer(peer));
    if (info === undefined) return;
    // Beside a relay, the refusal comes from the firewall that made the relay necessary.
    const isRefused =
      why === 'refused' && info.streams === 'yes' && !this.#channels.statusOf(peer).isRelayed;
    if (why !== 'gone' && !isRefused) return;
    coverageMark('receiver-ended');
    this.#channels.clear(peer);
    this.#endRequestsTo(env, info.nodeId);
  }

  handleMemberChange(env: SendEnv, before: Member | undefined, after: Member | undefined): void {
    if (before === undefined || (after?.nodeId === before.nodeId && isLive(after.status))) return;
    // The news that a member has left can overtake its replies.
    const hasLeft = after?.nodeId === before.nodeId && after.status === 'left';
    if (!hasLeft) return this.#endRequestsTo(env, before.nodeId);
    this.#departed.set(before.nodeId, env.now + this.#view.config.probeTimeoutMs);
    this.#startTimer(env);
  }

  forgetAll(env: SendEnv): void {
    for (const id of this.#sent.keys()) this.#endRequest(env, id, 'unreachable');
  }

  /** Waits for running handlers, then until their replies have arrived. */
  startHandOver(): FeatureHandOver {
    const running = this.#received.keys();
    let hasArrived: (() => boolean) | undefined;
    const isDone = (): boolean => {
      if (running.some((number) => this.#received.get(number))) return false;
      return (hasArrived ??= this.#channels.mark())();
    };
    return { isDone, sendTo: () => {}, undelivered: () => ({}) };
  }

  resourceUsage(): readonly ResourceUsage[] {
    const rows = [
      ['own messages', this.#sent.size, REQUESTS_MAX],
      ['unanswered messages', this.#received.size, REQUESTS_MAX],
      ['bytes of unanswered messages', this.#received.bytes, BYTES_MAX],
      ['bytes of queued messages', this.#channels.queuedBytes(), BYTES_MAX],
      ['bytes of incomplete messages', this.#reassembly.bytes, INCOMPLETE_BYTES_MAX],
    ] as const;
    return rows.map(([what, count, countMax]) => ({ what, count, countMax }));
  }

  rejectionCounts(): Readonly<Record<string, number>> {
    return { directMessages: this.#rejected };
  }

  #handlePayload(env: SendEnv, member: MemberInfo, payload: DirectPayload, waitedMs = 0): void {
    const { id, kind, name, bytes, deadlineMs } = payload;
    if (kind !== 'request') {
      const isAwaited = this.#sent.get(id)?.member.nodeId === member.nodeId;
      if (isAwaited) this.#endRequest(env, id, kind, bytes);
      return;
    }
    const number = id === NO_REPLY_ID ? NO_REPLY_ID : ++this.#receivedCount;
    const request = { member, id, deadlineMs, bytes: bytes.length };
    if (!acceptsSender(env, this.#view, member, 'send', name)) {
      if (id !== NO_REPLY_ID) this.#sendReply(env, request, 'no-handler', FORBIDDEN);
      return;
    }
    if (id !== NO_REPLY_ID && !this.#received.add(number, request))
      return this.#sendBusy(env, request);
    const leftMs = Math.max(0, Math.round(deadlineMs - env.now - waitedMs));
    env.emit({ type: 'direct-received', number, name, payload: bytes, from: member.name, leftMs });
  }

  #sendBusy(env: SendEnv, request: OpenRequest): void {
    this.#rejected++;
    this.#sendReply(env, request, 'busy', NO_VALUE);
  }

  #sendReply(env: SendEnv, request: OpenRequest, kind: ReplyKind, bytes: Uint8Array): void {
    const { roster } = this.#view;
    const { id, deadlineMs } = request;
    const member = roster.info(roster.slot(request.member.name)); // It may have a new address.
    if (member?.nodeId !== request.member.nodeId) return;
    // Replies may use more room, because their handlers have run already.
    if (!this.#hasRoom(member, bytes, BYTES_MAX)) this.#rejected++;
    else this.#sendPayload(env, member, { id, kind, name: '', bytes, deadlineMs });
  }

  #sendPayload(env: SendEnv, member: MemberInfo, payload: DirectPayload): void {
    const isSelf = member.nodeId === this.#view.self.info.nodeId;
    if (isSelf) return this.#handlePayload(env, member, payload);
    const { id, kind, name, bytes: all, deadlineMs } = payload;
    const { length } = all;
    const remainingMs = Math.max(0, Math.floor(deadlineMs - env.now));
    for (let offset = 0; offset === 0 || offset < length; offset += FRAGMENT_BYTES) {
      const bytes = length <= FRAGMENT_BYTES ? all : all.subarray(offset, offset + FRAGMENT_BYTES);
      const fragment = { type: FRAGMENT_TYPE, id, kind, name, remainingMs, length, offset, bytes };
      this.#channels.send(env, member.peer, fragment, deadlineMs);
    }
  }

  #startTimer(env: SendEnv): void {
    const open = this.#sent.size + this.#received.size + this.#departed.size;
    if (open + this.#reassembly.bytes > 0) this.#checks.set(env, CHECK_MS);
  }

  #endRequestsTo(env: SendEnv, nodeId: NodeId): void {
    this.#departed.delete(nodeId);
    for (const id of this.#sent.keys(nodeId)) this.#endRequest(env, id, 'unreachable');
  }

  #endRequest(env: SendEnv, id: number, outcome: DirectOutcome, value = NO_VALUE): void {
    this.#sent.take(id);
    env.emit({ type: 'direct-ended', id, outcome, value });
  }

  #hasRoom({ peer }: MemberInfo, { length }: Uint8Array, channelMax: number): boolean {
    const bytes = this.#channels.queuedBytes(peer) + length;
    return bytes <= channelMax && hasShare(bytes, this.#channels.queuedBytes(), BYTES_MAX);
  }
}

/** Precision of deadlines. A timer for each request would pile up. */
const CHECK_MS = 20;
/** Open requests in each direction. One member gets half: several seconds of a busy sender. */
const REQUESTS_MAX = 2 * 65_536;
/** Size of the open payloads in each direction. One member gets half. */
const BYTES_MAX = 256 * 2 ** 20;
/** An unreachable member takes at most this much of the queue. */
const CHANNEL_BYTES_MAX = 32 * 2 ** 20;
/** One fragment fits a batch, also through a relay. */
const FRAGMENT_BYTES = 60_000;
