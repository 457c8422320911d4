/** A design with the product's locks and nothing else. Without probes, a run takes few events. */
import type { Design, Env, MemberView, Membership, Peer } from '../../core/index.ts';
import { InvariantError, type Protocol, type SendFailure } from '../../core/index.ts';
import type { LockEnv, LockEvent, LockMembers, LockMessage } from '../../features/locks/env.ts';
import type { LockFeature } from '../../features/locks/protocol.ts';
import type { FeatureHandOver } from '../../membership/env.ts';
import type { SimHost } from '../../sim/sim-host.ts';

export type LocksOnlyHost = SimHost<LocksOnlyNode, LockMessage, LockEvent>;
type NodeEnv = Env<LockMessage, LockEvent>;

export class LocksOnlyNode implements Protocol<LockMessage, LockEvent>, Membership {
  readonly locks: LockFeature;
  #handOver: FeatureHandOver | undefined;

  constructor(locks: LockFeature) {
    this.locks = locks;
  }

  /** Locks start with a command, which gives them their list. */
  start(): void {}

  receive(env: NodeEnv, from: Peer, message: LockMessage): void {
    this.locks.handleMessage(env, from, message);
    this.#stopIfLeft(env);
  }

  wake(env: NodeEnv, timer: number, arg: number): void {
    this.locks.handleTimer(env, timer, arg);
    this.#stopIfLeft(env);
  }

  unreachable(env: NodeEnv, peer: Peer, token: number, why: SendFailure): void {
    this.locks.handleSendFailure(env, peer, token, why);
  }

  /** Hands over, and then stops. */
  leave(env: NodeEnv): void {
    this.#handOver = this.locks.startHandOver(env);
    this.#stopIfLeft(env);
  }

  members(): Iterable<MemberView> {
    return [];
  }

  checksum(): number {
    return 0;
  }

  #stopIfLeft(env: NodeEnv): void {
    this.#handOver?.sendTo(env as LockEnv, env.self);
    if (this.#handOver?.isDone() === true) env.stop('left');
  }
}

export interface LocksOnlyConfig extends Pick<LockMembers, 'live'> {
  /** Called at each start of the node. */
  readonly createLocks: (members: LockMembers) => LockFeature;
}

export const locksOnly: Design<
  LocksOnlyConfig,
  LockMessage,
  LockEvent,
  LockMembers['book'],
  LocksOnlyNode
> = {
  name: 'locks-only',
  share: (book) => book,
  // No fault here depends on bytes, and counting them takes long.
  codec: () => ({ sizeOf: () => 0, encode: refuseWire, decode: refuseWire }),
  create({ live, createLocks }, book) {
    let token = 0;
    const locks = createLocks({
      book,
      live,
      nameOf: (nodeId) => nodeId,
      permits: () => true,
      checkRole: () => {},
      reject: () => {},
      nextToken: () => ++token,
      isObserver: () => false,
      carry: () => false,
      isRelayed: () => false,
    });
    return new LocksOnlyNode(locks);
  },
};

function refuseWire(): never {
  throw new InvariantError('messages of locks-only travel as objects: leave `wire` off');
}
