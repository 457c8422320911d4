/**
 * One probe of one member.
 *
 * | state     | when                                        | what this node does                 |
 * | --------- | ------------------------------------------- | ----------------------------------- |
 * | `waiting` | the ping was sent                           | asks helpers, then tries TCP        |
 * | `proven`  | refusals or nacks show that it has failed   | allows 150 ms for a late ack        |
 * | `failed`  | that time or the period is over             | suspects the member                 |
 * | `acked`   | an ack arrived by any path, in any state    | improves its local health score     |
 *
 * States only move down the table. A late ack doesn't end the suspicion; only a refutation does.
 */
import type { MemberInfo } from '../members/member-info.ts';
import type { ProbeFailure } from '../members/accusation.ts';
import type { Peer } from '../../core/index.ts';
import { seqAfter } from '../wire/sequence-numbers.ts';

/**
 * - `regular`: SWIM's one probe per period.
 * - `extra`: started by an adviser, between periods. It can only fail with proof.
 * - `after-close`: an extra probe of a member that closed its watch, as an exiting process does.
 */
export type ProbeKind = 'regular' | 'extra' | 'after-close';

export class Probe {
  readonly seq: number;
  readonly slot: number;
  readonly info: MemberInfo;
  readonly sentAtMs: number;
  /** Number of messages and refusals received when the first of a series of probes was sent. */
  readonly receivedBefore: number;
  readonly kind: ProbeKind;
  state: 'waiting' | 'proven' | 'failed' | 'acked' = 'waiting';
  helpers: readonly ProbeHelper[] = NO_HELPERS;
  /** The last attempt: a ping, ping requests to helpers, or a stream ping. */
  stage: 'direct' | 'indirect' | 'stream' = 'direct';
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
    kind: ProbeKind,
  ) {
    this.seq = seq;
    this.slot = slot;
    this.info = info;
    this.sentAtMs = sentAtMs;
    this.receivedBefore = receivedBefore;
    this.kind = kind;
  }

  get isOpen(): boolean {
    return this.state === 'waiting' || this.state === 'proven';
  }

  get isExtra(): boolean {
    return this.kind !== 'regular';
  }

  /** A regular probe asks only once. */
  get mayAskHelpers(): boolean {
    return this.isOpen && (this.stage === 'direct' || this.isExtra);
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

  ask(helpers: readonly MemberInfo[], now: number): void {
    this.stage = 'indirect';
    this.helpers = helpers.map(({ name, peer }) => {
      return { name, peer, askedAtMs: now, failure: undefined, tookMs: undefined };
    });
  }
}

interface ProbeHelper {
  readonly name: string;
  readonly peer: Peer;
  readonly askedAtMs: number;
  /** Time until its first reply. */
  tookMs: number | undefined;
  /** Result in its nack; undefined before that. */
  failure: ProbeFailure | undefined;
}

const NO_HELPERS: readonly ProbeHelper[] = [];
