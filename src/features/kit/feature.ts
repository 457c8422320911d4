/**
 * Interface of a feature: state, topics, queries, direct messages or voting. Each has its own
 * messages, timers, events and saved records, and leaves out the methods that it does not need.
 */
import type { ResourceUsage, LogRecord, Peer, SendFailure } from '../../core/index.ts';
import type { Member } from '../../membership/events.ts';
import type { FeatureHandOver, HearsayEnv } from '../../cluster/protocol/env.ts';

export interface Feature<M> {
  /** This node leaves: other members must get what only it has. */
  startHandOver?(env: HearsayEnv): FeatureHandOver;
  /** This node has joined or rejoined. Not called if the feature is created later. */
  handleJoined?(env: HearsayEnv): void;
  handleMessage(env: HearsayEnv, from: Peer, message: M): void;
  /** Returns false if the timer belongs to another feature. */
  handleTimer(env: HearsayEnv, timer: number, arg: number): boolean;
  /** A send failed. Token 0 stands for any packet to this peer; other tokens name one message. */
  handleSendFailure?(env: HearsayEnv, peer: Peer, token: number, why: SendFailure): void;
  /** Another member was added, changed or removed. */
  handleMemberChange?(env: HearsayEnv, before: Member | undefined, after: Member | undefined): void;
  /** This node was offline for too long: it has cleared its member list and rejoins. */
  forgetAll?(env: HearsayEnv): void;
  /** Starts anti-entropy with a member; `isJoining`: with a joining node that this node serves. */
  syncWith?(env: HearsayEnv, to: Peer, isJoining: boolean): void;
  /** Called once a minute. */
  removeExpired?(env: HearsayEnv): void;
  resourceUsage(): readonly ResourceUsage[];
  /** Inputs rejected so far because of a limit or because they were invalid, by reason. */
  rejectionCounts(): Readonly<Record<string, number>>;
  /** Records that restore all that the feature has saved. */
  snapshot?(): Iterable<LogRecord>;
}
