/** The instances that this node has channels with. */
import { TIMEOUT_MS_MAX } from '../../core/arguments.ts';
import { Alarm, type NodeId, type Peer } from '../../core/index.ts';
import type { MembershipEnv } from '../../membership/contract/env.ts';
import type { MemberInfo } from '../../membership/members/member-info.ts';
import type { FeatureView } from '../../membership/list/feature-view.ts';
import { Channel, type ChannelTotals } from './channel.ts';
import type { ChannelCodec } from './codec.ts';
import { Timer, type ChannelNode } from './env.ts';
import { Remote } from './remote.ts';
import { Turn } from './turn.ts';
import { WaitingMessages } from './waiting.ts';

export class Remotes {
  readonly byNodeId = new Map<NodeId, Remote>();
  readonly byToken = new Map<number, Remote>();
  readonly totals: ChannelTotals = { messages: 0, queuedBytes: 0, waitingBytes: 0 };
  readonly #view: FeatureView;
  readonly #codec: ChannelCodec;
  readonly #turnEnd = new Alarm(Timer.ChannelTurn);

  constructor({ batchCodec, view }: ChannelNode) {
    this.#codec = batchCodec;
    this.#view = view;
  }

  find(peer: Peer): Remote | undefined {
    const { roster } = this.#view;
    const info = roster.info(roster.slotOfPeer(peer));
    return info && this.byNodeId.get(info.nodeId);
  }

  /** Returns undefined if this is no other member, or if there are too many. */
  use({ now, self }: MembershipEnv, peer: Peer): Remote | undefined {
    const { roster } = this.#view;
    const info = peer === self ? undefined : roster.info(roster.slotOfPeer(peer));
    if (info === undefined) return undefined;
    let remote = this.byNodeId.get(info.nodeId);
    if (remote === undefined) {
      if (this.byNodeId.size >= REMOTES_MAX) return undefined;
      const { carriedAllowsSlowAck, isCarriedReply } = this.#codec;
      const channel = new Channel(this.totals, isCarriedReply, carriedAllowsSlowAck);
      const turn = new Turn(this.#turnEnd, BURST_MESSAGES);
      const waiting = new WaitingMessages(this.totals);
      remote = new Remote(info, this.#view.nextSeq(), channel, waiting, turn);
      this.byNodeId.set(info.nodeId, remote);
      this.byToken.set(remote.token, remote);
    }
    remote.name = info.name; // A damaged update can list an instance under another name.
    remote.usedMs = now;
    return remote;
  }

  /** Returns undefined if the instance was replaced or forgotten. */
  infoOf({ name, nodeId }: Pick<Remote, 'name' | 'nodeId'>): MemberInfo | undefined {
    const { roster } = this.#view;
    const info = roster.info(roster.slot(name));
    return info?.nodeId === nodeId ? info : undefined;
  }

  /** Keeps a channel while a duplicate of its messages could be within its deadline. */
  removeExpired(now: number): void {
    for (const remote of this.byNodeId.values()) {
      if (now <= remote.usedMs + TIMEOUT_MS_MAX || this.infoOf(remote)) continue;
      this.byNodeId.delete(remote.nodeId);
      this.byToken.delete(remote.token);
    }
  }
}

/** A first batch leaves with this many messages, so that the receiver can start on a burst. */
const BURST_MESSAGES = 32;
/** More instances than a cluster has. */
export const REMOTES_MAX = 65_536;
