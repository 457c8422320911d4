/**
 * The two checks that precede a seed's reply. Can this node open a stream to the joining node? If
 * another instance has the same name: does it still answer (a conflict), or not (a restart)?
 *
 * A check times out like a ping. But if many are open, the nodes may be busy rather than behind a
 * firewall, and each that failed its check would be served alone. So the seed dials one of them now
 * and then. While their kernels answer, it waits for the processes.
 */
import { coverageMark, ROUNDING_MS, type Peer, type SendFailure } from '../../core/index.ts';
import { IDLE_MS } from '../../core/transport/connection-rules.ts';
import type { MembershipEnv } from '../contract/env.ts';
import { Timer } from '../contract/timers.ts';
import type { MemberInfo, Streams } from '../members/member-info.ts';
import type { MembershipView } from '../swim/membership-view.ts';
import type { PingSender } from '../swim/ping-sender.ts';

export interface NameHolder {
  readonly peer: Peer;
  readonly generation: number;
  /** Undefined if it may still run: only its answer shows that. */
  readonly isNameTaken: boolean | undefined;
}

export interface CheckedJoin {
  readonly joiningNode: Peer;
  readonly info: MemberInfo;
  readonly generation: number;
  /** `yes` if streams reach the joining node. */
  readonly streams: Streams;
  readonly isNameTaken: boolean;
}

interface Check extends Pick<CheckedJoin, 'generation' | 'info' | 'joiningNode'> {
  readonly sinceMs: number;
  readonly dialSeq: number;
  /** 0 if there is no name holder to ask. */
  readonly holderSeq: number;
  /** These two are undefined until their check has ended. */
  streams: Streams | undefined;
  isNameTaken: boolean | undefined;
  /** True once it has timed out in a busy crowd. */
  isPatient: boolean;
}

export class JoinChecks {
  readonly #view: MembershipView;
  readonly #pingSender: PingSender;
  readonly #onChecked: (env: MembershipEnv, join: CheckedJoin) => void;
  readonly #byNode = new Map<Peer, Check>();
  readonly #bySeq = new Map<number, Check>();
  #nextDialMs = -Infinity;
  #dialAnsweredMs = -Infinity;
  /** The check whose node was dialled last. */
  #dialledSeq = 0;

  constructor(
    view: MembershipView,
    pingSender: PingSender,
    onChecked: (env: MembershipEnv, join: CheckedJoin) => void,
  ) {
    this.#view = view;
    this.#pingSender = pingSender;
    this.#onChecked = onChecked;
  }

  get size(): number {
    return this.#byNode.size;
  }

  has(joiningNode: Peer): boolean {
    return this.#byNode.has(joiningNode);
  }

  start(env: MembershipEnv, joiningNode: Peer, info: MemberInfo, holder: NameHolder): void {
    const { condition, config } = this.#view;
    const { generation, isNameTaken } = holder;
    const dialSeq = this.#view.nextSeq();
    const holderSeq = isNameTaken === undefined ? this.#view.nextSeq() : 0;
    const check: Check = {
      joiningNode,
      info,
      generation,
      sinceMs: env.now,
      dialSeq,
      holderSeq,
      streams: undefined,
      isNameTaken,
      isPatient: false,
    };
    this.#byNode.set(joiningNode, check);
    this.#bySeq.set(dialSeq, check);
    // Uses the lane that the joining node has not opened, so that this opens a connection.
    this.#pingSender.sendStreamPing(env, joiningNode, dialSeq);
    if (holderSeq !== 0) {
      coverageMark('rival-probed');
      this.#bySeq.set(holderSeq, check);
      this.#pingSender.sendPing(env, holder.peer, holderSeq);
      this.#pingSender.sendStreamPing(env, holder.peer, holderSeq);
    }
    if (this.size >= CROWD_MIN && env.now >= this.#nextDialMs) {
      this.#nextDialMs = env.now + config.probeTimeoutMs;
      this.#dialledSeq = dialSeq;
      env.dial?.(joiningNode, Timer.JoinDialAnswer, 0);
    }
    env.after(condition.stretch(config.probeTimeoutMs), Timer.JoinReplyTimeout, dialSeq);
  }

  /** Handles an ack of the joining node or the name holder. Returns false for other acks. */
  handleAck(env: MembershipEnv, seq: number): boolean {
    const check = this.#bySeq.get(seq);
    if (check === undefined) return false;
    if (seq === check.dialSeq) {
      check.streams = 'yes';
      // A prompt node says nothing about the silent ones, so the next node is dialled instead.
      if (seq === this.#dialledSeq && env.now - check.sinceMs < this.#view.config.probeTimeoutMs)
        this.#nextDialMs = this.#dialAnsweredMs = -Infinity;
      this.#view.condition.noteReply(env.now, check.joiningNode, check.sinceMs, ROUND_TRIPS);
    } else {
      check.isNameTaken = true;
    }
    this.#finishIfDone(env, check);
    return true;
  }

  /** Returns false for the failures of other sends. */
  handleSendFailure(env: MembershipEnv, peer: Peer, token: number, why: SendFailure): boolean {
    if (token === 0) return why === 'gone' && this.#handleGone(env, peer);
    const check = this.#bySeq.get(token);
    if (check === undefined) return false;
    if (token === check.dialSeq) check.streams = why === 'refused' ? 'no' : 'unknown';
    // A closed port does not prove that the holder ended; a newer instance does.
    else if (why === 'gone') check.isNameTaken ??= false;
    this.#finishIfDone(env, check);
    return true;
  }

  handleDialAnswer(now: number): void {
    this.#dialAnsweredMs = now;
  }

  /** Missing results count as timeouts, unless there is a reason to wait. */
  handleTimeout(env: MembershipEnv, seq: number): void {
    const check = this.#bySeq.get(seq);
    if (check === undefined) return;
    const { condition, config } = this.#view;
    const isReachable = this.#dialAnsweredMs >= check.sinceMs - config.probeTimeoutMs;
    check.isPatient ||= isReachable && this.size >= CROWD_MIN;
    const isBusy = check.isPatient && check.streams === undefined;
    const waitMs = isBusy ? IDLE_MS : condition.stretch(config.probeTimeoutMs);
    const waitedMs = env.now - check.sinceMs;
    if (waitedMs < waitMs - ROUNDING_MS) {
      coverageMark('join-check-prolonged');
      // In steps, because the wait for a name holder is shorter.
      return env.after(Math.min(waitedMs, waitMs - waitedMs), Timer.JoinReplyTimeout, seq);
    }
    check.streams ??= 'unknown';
    check.isNameTaken ??= false;
    this.#finishIfDone(env, check);
  }

  #handleGone(env: MembershipEnv, peer: Peer): boolean {
    const { roster } = this.#view;
    const asking = [...this.#byNode.values()].filter(({ holderSeq }) => holderSeq !== 0);
    for (const check of asking) {
      if (roster.info(roster.slot(check.info.name))?.peer === peer) check.isNameTaken ??= false;
      this.#finishIfDone(env, check);
    }
    return asking.length > 0;
  }

  #finishIfDone(env: MembershipEnv, check: Check): void {
    const { generation, info, isNameTaken, joiningNode, streams } = check;
    if (streams === undefined || isNameTaken === undefined) return;
    this.#byNode.delete(joiningNode);
    this.#bySeq.delete(check.dialSeq);
    this.#bySeq.delete(check.holderSeq);
    this.#onChecked(env, { joiningNode, info, generation, streams, isNameTaken });
  }
}

/** So many open checks at a timeout show that this node or the joining ones are short of CPU. */
const CROWD_MIN = 8;
/** The handshake and the ping. */
const ROUND_TRIPS = 2;
