import type { MemberInfo } from '../members/member-info.ts';
import type { ProbeFailure } from '../members/accusation.ts';
import type { Peer } from '../../core/index.ts';
import type { ProbePath } from '../contract/events.ts';
import { seqAfter } from '../list/member-list.ts';

/** The probe of one member. */
export class Probe {
  readonly seq: number;
  readonly slot: number;
  readonly info: MemberInfo;
  readonly sentAtMs: number;
  /** Number of messages and refusals received when the first of a series of probes was sent. */
  readonly receivedBefore: number;
  /** True if another probe had failed. It leads to a suspicion only with proof. */
  readonly isExtra: boolean;
  helpers: readonly ProbeHelper[] = NO_HELPERS;
  /** The last attempt: a ping, ping requests to helpers, or a stream ping. */
  stage: 'direct' | 'indirect' | 'stream' = 'direct';
  /** True if the other side has closed a watch in order, as the end of a process does. */
  followsClose = false;
  isAnswered = false;
  hasProof = false;
  hasSuspected = false;
  /** Result of this node's ping or stream ping. */
  failure: ProbeFailure | undefined = undefined;
  /** Time of the first refusal by a member that only TCP reaches. */
  firstRefusedAtMs: number | undefined = undefined;
  /** The ping that goes with the stream ping. */
  secondPing: { readonly seq: number; readonly sentAtMs: number } | undefined = undefined;

  constructor(
    seq: number,
    slot: number,
    info: MemberInfo,
    sentAtMs: number,
    receivedBefore: number,
    isExtra: boolean,
  ) {
    this.seq = seq;
    this.slot = slot;
    this.info = info;
    this.sentAtMs = sentAtMs;
    this.receivedBefore = receivedBefore;
    this.isExtra = isExtra;
  }

  get isOpen(): boolean {
    return !this.isAnswered && !this.hasSuspected;
  }

  /** Number of helpers that have replied. */
  get nackCount(): number {
    return this.helpers.filter(({ failure }) => failure !== undefined).length;
  }

  /** True if a helper has replied. */
  get hasNack(): boolean {
    return this.nackCount > 0;
  }

  /** True for the sequence number of a ping or the stream ping. */
  has(seq: number): boolean {
    return seq === this.seq || seq === this.streamSeq || seq === this.secondPing?.seq;
  }

  /** Sequence number of the stream ping. It separates its ack from that of a slow ping. */
  get streamSeq(): number {
    return seqAfter(this.seq);
  }

  /** Describes the failed probe for the application. */
  path(now: number, rttMs: number | undefined, health: number): ProbePath {
    return {
      tookMs: now - this.sentAtMs,
      stream: this.failure ?? (this.stage === 'stream' ? 'open' : 'untried'),
      helpers: this.helpers.map(({ name, failure, tookMs }) => ({ name, met: failure, tookMs })),
      rttMs,
      health,
    };
  }
}

export interface ProbeHelper {
  readonly name: string;
  readonly peer: Peer;
  readonly askedAtMs: number;
  /** Time until its first reply. */
  tookMs: number | undefined;
  /** Result in its nack; undefined before that. */
  failure: ProbeFailure | undefined;
}

const NO_HELPERS: readonly ProbeHelper[] = [];
