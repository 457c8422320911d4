/** How far this node has come: as a member, and with its copy of the cluster's data. */
import type { Peer } from '../../core/index.ts';

interface JoinTime {
  readonly now: number;
  readonly wallMs: number;
}

type Membership =
  /** It waits for a seed's list, or until it may start alone. The reply sets its generation. */
  | { readonly type: 'joining' }
  /** `greeter` is the seed that sent the member list, until it accepts this node again. */
  | { readonly type: 'member'; readonly greeter: Peer | undefined }
  /** It joins again after a long absence, and keeps its generation. */
  | { readonly type: 'rejoining' };

/**
 * What membership must know of the state of `MapCopy`, which decides it.
 *
 * | stage        | others may copy from it | programs may read the map      |
 * | ------------ | ----------------------- | ------------------------------ |
 * | `syncing`    | no                      | no                             |
 * | `refreshing` | no                      | yes: it's restored from disk   |
 * | `unsettled`  | yes                     | no: a map may be out of reach  |
 * | `settled`    | yes                     | yes                            |
 */
type CopyStage = 'syncing' | 'refreshing' | 'unsettled' | 'settled';

export class JoinProgress {
  /** Both clocks when this instance last became a member. */
  joined: JoinTime | undefined;
  /** Monotonic clock when it first became a member. */
  firstJoinedMs: number | undefined;
  #membership: Membership = { type: 'joining' };
  /** A node without a first sync keeps this stage. */
  #stage: CopyStage = 'settled';

  get hasJoined(): boolean {
    return this.#membership.type === 'member';
  }

  get isRejoining(): boolean {
    return this.#membership.type === 'rejoining';
  }

  get greeter(): Peer | undefined {
    return this.#membership.type === 'member' ? this.#membership.greeter : undefined;
  }

  get isSyncing(): boolean {
    return this.#stage === 'syncing' || this.#stage === 'refreshing';
  }

  get isMapSettled(): boolean {
    return this.#stage === 'refreshing' || this.#stage === 'settled';
  }

  get hasData(): boolean {
    return this.firstJoinedMs !== undefined && !this.isSyncing;
  }

  enterStage(stage: CopyStage): void {
    this.#stage = stage;
  }

  /** @param greeter undefined if this node starts a cluster alone */
  finishJoin({ now, wallMs }: JoinTime, greeter: Peer | undefined): void {
    this.#membership = { type: 'member', greeter };
    this.joined = { now, wallMs };
    this.firstJoinedMs ??= now;
  }

  /** Call it when a seed accepts this node although it's a member. */
  handleLateReply(seed: Peer): void {
    if (seed === this.greeter) this.#membership = { type: 'member', greeter: undefined };
  }

  startRejoin(): void {
    if (this.hasJoined) this.#membership = { type: 'rejoining' };
  }

  /** For a node whose generation came from a wrong clock. */
  startOver(): void {
    if (this.isRejoining) this.#membership = { type: 'joining' };
  }
}
