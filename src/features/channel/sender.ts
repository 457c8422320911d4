/**
 * The sending side of all channels. A message waits for a way and room (`waiting.ts`), is then
 * numbered and queued (`channel.ts`), and leaves in a batch. A single message leaves at once. The
 * others of a turn of the event loop leave together.
 */
import { Alarm, coverageMark, ROUNDING_MS } from '../../core/index.ts';
import { HELLO_SEQ } from '../../membership/wire/sequence-numbers.ts';
import { OVERHEAD_BYTES, WINDOW_BYTES, withRemainingTime, type CarriedMessage } from './channel.ts';
import { Timer, type ChannelEnv, type ChannelNode } from './env.ts';
import { FRAGMENT_TYPE } from './messages.ts';
import { encodeNested } from './nested.ts';
import { partsOf } from './parts.ts';
import { Relays } from './relays.ts';
import { OUTAGE_MS, type Remote } from './remote.ts';
import type { Remotes } from './remotes.ts';
import { Delivery } from './waiting.ts';
import { ACK_MS, ANSWER_MS, ASK_MS, BUSY_MS, CHECK_MS } from './way.ts';
import { RELAY_MS, REOPEN_MS, STALL_MS } from './way.ts';

export class Sender {
  readonly relays: Relays;
  /** The member whose batch is being handled. All that it causes leaves together at its end. */
  answering: Remote | undefined;
  readonly #node: ChannelNode;
  readonly #remotes: Remotes;
  /** Remotes that wait for an acknowledgement, owe one, or are being opened. */
  readonly #active = new Set<Remote>();
  /** Remotes with something to send at the end of this turn. */
  readonly #due = new Set<Remote>();
  readonly #checks = new Alarm(Timer.ChannelCheck);
  #isHurried = false;

  constructor(node: ChannelNode, remotes: Remotes) {
    this.#node = node;
    this.#remotes = remotes;
    this.relays = new Relays(node, remotes, this);
  }

  /** Searches for a direct way for some seconds, unless that was just tried. */
  open(env: ChannelEnv, remote: Remote | undefined): void {
    if (remote === undefined) return;
    if (remote.way.startSearch(env.now)) this.#ask(env, remote);
  }

  /** Like {@link open}, but without a pause between searches, and a relay will do. */
  reach(env: ChannelEnv, remote: Remote | undefined, forMs = STALL_MS): void {
    if (remote === undefined || remote.hasWay) return;
    this.open(env, remote);
    remote.way.extendSearch(env.now + forMs);
    this.schedule(env, remote);
  }

  /** See `Channels.send`. */
  send(
    env: ChannelEnv,
    remote: Remote | undefined,
    message: CarriedMessage,
    deadlineMs = deadlineOf(message, env.now),
    waitMs = Infinity,
  ): Delivery {
    const delivery = new Delivery();
    const bytes = this.#node.batchCodec.carriedBytes(message);
    // Fragments don't need an open channel, and their feature limits them.
    const isFragment = message.type === FRAGMENT_TYPE;
    if (remote === undefined) {
      delivery.cancel();
    } else if (isFragment || (remote.waiting.isEmpty && this.#takes(remote, bytes))) {
      this.enqueue(env, remote, message, deadlineMs, bytes);
      delivery.handleQueued(remote.channel);
    } else {
      const untilMs = Math.min(deadlineMs, env.now + waitMs);
      remote.waiting.add({ delivery, message, bytes, deadlineMs, untilMs });
      this.reach(env, remote);
      this.schedule(env, remote);
    }
    return delivery;
  }

  /** See `Channels.queue`. */
  queue(env: ChannelEnv, remote: Remote, message: CarriedMessage): void {
    const bytes = this.#node.batchCodec.carriedBytes(message);
    if (isLarge(bytes)) this.enqueue(env, remote, message);
    else remote.channel.enqueue(message, bytes, env.now, deadlineOf(message, env.now));
  }

  /** Queues the waiting messages, as far as the channel takes them. */
  release(env: ChannelEnv, remote: Remote): void {
    const { channel, waiting } = remote;
    for (let next; (next = waiting.first(env.now)) && this.#takes(remote, next.bytes);) {
      waiting.shift();
      const message = withRemainingTime(next.message, next.deadlineMs, env.now);
      this.enqueue(env, remote, message, next.deadlineMs, next.bytes);
      next.delivery.handleQueued(channel);
    }
  }

  enqueue(
    env: ChannelEnv,
    remote: Remote,
    message: CarriedMessage,
    deadlineMs = deadlineOf(message, env.now),
    bytes = this.#node.batchCodec.carriedBytes(message),
  ): void {
    if (isLarge(bytes) && remote.hasOpened && this.#node.batchCodec.isOfFeature(message)) {
      const body = encodeNested(env, this.#node, this.#remotes.infoOf(remote)!.peer, message);
      for (const part of body ? partsOf(body) : []) this.enqueue(env, remote, part, deadlineMs);
      return;
    }
    remote.channel.enqueue(message, bytes, env.now, deadlineMs);
    if (remote.handshake === 'unanswered' && env.now >= remote.askedMs + ASK_MS)
      this.#ask(env, remote);
    if (remote === this.answering) return;
    if (remote.turn.add(env) || remote.channel.unsentBytes >= BATCH_BYTES_MAX) {
      this.flush(env, remote);
    }
    if (this.#due.has(remote)) return;
    this.#due.add(remote);
    this.schedule(env, remote);
  }

  /** Sends all that the window and the queue of the host allow. */
  flush(env: ChannelEnv, remote: Remote): void {
    const { channel, token } = remote;
    const { relay } = remote.way;
    const peer = this.#remotes.infoOf(remote)?.peer;
    if (peer === undefined) {
      remote.reset();
      this.#active.delete(remote);
      return;
    }
    for (;;) {
      const waitingBytes = relay === undefined ? remote.hostBytes : relay.channel.unsentBytes;
      // Messages wait for a sign of life, so that their remaining time is true when they arrive.
      const hasRoom = remote.handshake !== 'unanswered' && waitingBytes < HOST_BYTES_MAX;
      if (!(hasRoom && channel.hasMessages) && !channel.isAckDue) break;
      remote.receivedBytes = 0;
      if (this.#isHurried && channel.hasMessages) channel.requestAck(false);
      if (relay !== undefined) {
        const room = hasRoom ? RELAYED_BYTES_MAX : 0;
        const batch = channel.next(env.now, room, RELAYED_BYTES_MAX);
        this.relays.sendVia(env, relay, remote, batch);
        continue;
      }
      const batch = channel.next(env.now, hasRoom ? BATCH_BYTES_MAX : 0);
      env.sendReliably(peer, batch, token, 'bulk');
      remote.hostBytes += channel.batchBytes;
    }
    if (relay !== undefined && env.now >= remote.relaying.triedMs + REOPEN_MS) {
      remote.relaying.triedMs = env.now; // The direct way may work again.
      env.sendReliably(peer, channel.question(env.now), token, 'bulk');
    }
    if (remote.awaitedBytes === 0 && remote.hostBytes >= HOST_BYTES_MAX / 2) {
      remote.awaitedBytes = remote.hostBytes;
      env.afterSent(peer, 'bulk', Timer.ChannelSent, token);
    }
    this.schedule(env, remote);
  }

  /** Sets the time of the next check of a channel, unless it is idle. */
  schedule(env: ChannelEnv, remote: Remote): void {
    const { channel, waiting, way } = remote;
    const isUsual = waiting.isEmpty && way.searchedMs(env.now) === undefined;
    if (isUsual && channel.isIdle) {
      this.#active.delete(remote);
      return;
    }
    this.#active.add(remote);
    const untilAskMs = isUsual
      ? remote.patienceMs(env.now) + ROUNDING_MS - channel.silentMs(env.now)
      : 0;
    // An acknowledgement that becomes due later then needs no second timer.
    const untilAckMs = Math.min(ACK_MS, channel.ackDueMs - env.now);
    this.#checks.set(env, Math.max(CHECK_MS, Math.min(untilAskMs, untilAckMs)));
  }

  /** Asks for prompt acknowledgements from now on, because this node waits for them to leave. */
  hurry(env: ChannelEnv): void {
    this.#isHurried = true;
    for (const remote of this.#active) {
      if (remote.channel.queuedBytes > 0) remote.channel.requestAck();
      this.flush(env, remote);
    }
  }

  /** See `Channels.mark`. */
  mark(): () => boolean {
    const marks = Array.from(this.#active, (remote) => {
      const { channel, way } = remote;
      const [end, waiting] = [channel.end, remote.waiting.last];
      // Without a way, a waiting message would hold up the leave for a member that may be gone.
      return () =>
        (channel.isPast(end) && (waiting?.isPast !== false || !remote.hasWay)) || way.isStalled;
    });
    return () => marks.every((hasArrived) => hasArrived());
  }

  handleTimer(env: ChannelEnv, timer: number, token: number): void {
    if (timer === Timer.ChannelTurn) {
      for (const remote of this.#due) {
        this.flush(env, remote);
        this.#due.delete(remote); // A relay may become due again.
        remote.turn.end(env.now);
      }
    } else if (timer === Timer.ChannelCheck) {
      if (!this.#checks.handleTimer(env.now)) return;
      const backoff = this.#backoff(env.now);
      for (const remote of this.#active) this.#check(env, remote, backoff);
    } else {
      const remote = this.#remotes.byToken.get(token);
      if (remote === undefined) return;
      remote.hostBytes -= remote.awaitedBytes;
      remote.awaitedBytes = 0;
      this.flush(env, remote);
    }
  }

  /** A second window is queued, so that an acknowledgement finds messages to send. */
  #takes({ channel, hasWay }: Remote, bytes: number): boolean {
    // Few channels are bounded by their windows, and a stalled one must not hold up the others.
    const areMany = this.#active.size * 2 * WINDOW_BYTES > LARGE_BYTES_MAX;
    const isTooLarge =
      isLarge(bytes) && areMany && this.#remotes.totals.queuedBytes >= LARGE_BYTES_MAX;
    return hasWay && channel.queuedBytes < 2 * WINDOW_BYTES && !isTooLarge;
  }

  /**
   * Factor for the waits before asking. To an overloaded node, many channels look silent at once,
   * and asking them all would keep it overloaded. A few silent ones are asked at the usual rate.
   */
  #backoff(now: number): number {
    const { lagFactor } = this.#node.view.condition;
    if (lagFactor === 1) return 1;
    const silent = [...this.#active].filter((one) => one.silentMs(now) >= one.patienceMs(now));
    return Math.min(lagFactor, Math.max(1, silent.length / PROMPT_CHANNELS));
  }

  #check(env: ChannelEnv, remote: Remote, backoff: number): void {
    const { channel, waiting, way } = remote;
    const peer = this.#remotes.infoOf(remote)?.peer;
    if (peer === undefined) return this.flush(env, remote);
    const silentMs = remote.silentMs(env.now);
    const wasWaiting = !waiting.isEmpty;
    channel.handleCheck(env.now);
    this.release(env, remote);
    if (!waiting.isEmpty) this.reach(env, remote, ASK_MS);
    const askMs = Math.min(ANSWER_MS, Math.max(ASK_MS, silentMs / 8, channel.lagMs(env.now)));
    const isOverdue = silentMs >= remote.patienceMs(env.now) * backoff;
    const pauseMs = Math.max(askMs * backoff, env.now < remote.busyUntilMs ? BUSY_MS : 0);
    if (isOverdue && env.now >= remote.askedMs + pauseMs) this.#ask(env, remote);
    else this.flush(env, remote);
    way.isStalled = silentMs >= STALL_MS;
    const closes = way.isDirect && way.isStalled;
    if (closes) {
      coverageMark('channel-stalled');
      way.close();
    }
    if (closes || (wasWaiting && remote.hasRoom)) this.#node.onChange(env, peer);
  }

  /** Asks a member for a sign of life, over each way that may work. */
  #ask(env: ChannelEnv, remote: Remote): void {
    const { channel, way } = remote;
    const info = this.#remotes.infoOf(remote);
    if (info === undefined) return this.flush(env, remote);
    const { view } = this.#node;
    const silentMs = remote.silentMs(env.now);
    remote.askedMs = env.now;
    if (silentMs >= remote.patienceMs(env.now)) view.reportSilence(env, info.peer);
    // The cause may be an unsupported release, which drops the batches that it can't read.
    if (way.isStalled && !view.phases.of(info.peer)) view.sendPhase(env, info.peer, 'ask');
    env.send(info.peer, { type: 'ping', seq: HELLO_SEQ, updates: [] });
    if (remote.handshake === 'unanswered' && silentMs > 0) view.checkUdp(env, info.peer);
    // Before its hello, a member gets a batch only if fragments are queued for it.
    if (remote.handshake !== 'unanswered' || channel.queuedBytes > 0) {
      if (silentMs >= ASK_MS && info.streams !== 'yes')
        env.send(info.peer, { type: 'direct-dial' });
      if (silentMs >= RELAY_MS && way.relay) way.close(); // The relay may have failed.
      channel.requestAck();
    }
    const needsRelay = way.acceptsRelay || channel.queuedBytes > 0;
    if (silentMs >= RELAY_MS && way.seemsCut(env.now) && needsRelay) {
      this.relays.ask(env, remote);
    }
    this.flush(env, remote);
  }
}

/** Without a time of its own, a message outlasts a short outage. Its feature repairs the rest. */
function deadlineOf({ remainingMs = OUTAGE_MS }: CarriedMessage, now: number): number {
  return now + remainingMs;
}

/** True if a message is cut into parts. */
function isLarge(bytes: number): boolean {
  return bytes + OVERHEAD_BYTES > RELAYED_BYTES_MAX;
}

/** Silent channels that an overloaded node can afford to ask at the usual rate. */
const PROMPT_CHANNELS = 2;
/** Leaves 2 kB of a stream message for a signature and a certificate. */
const BATCH_BYTES_MAX = 62 * 1024;
/** Leaves another 2 kB for those of the relay. */
const RELAYED_BYTES_MAX = 60 * 1024;
/** The host queues 1 MiB for a connection, and long answers use it, too. */
const HOST_BYTES_MAX = 640 * 1024;
/** Large messages wait while all channels hold this much, because their parts are copies. */
const LARGE_BYTES_MAX = 128 * 2 ** 20;
