/**
 * How far this node has come. No other file stores that.
 *
 * | stage     | it ends when                            | then                                  |
 * | --------- | --------------------------------------- | ------------------------------------- |
 * | joining   | a seed's list is here, or it is alone   | the node is a member: `hasJoined`     |
 * | syncing   | the first sync has ended                | others may copy from it: `hasData`    |
 * | unsettled | no other map can be out of its reach    | programs may read it: `isMapSettled`  |
 *
 * Only the first stage can return, after a long absence. A node without a first sync skips the
 * other two, and one that has restored its map from disk skips the last.
 */
import type { Peer } from '../../core/index.ts';

interface JoinTime {
  readonly now: number;
  readonly wallMs: number;
}

export class JoinProgress {
  hasJoined = false;
  isSyncing = false;
  isMapSettled = true;
  /** Both clocks when this instance last became a member. */
  joined: JoinTime | undefined;
  /** Monotonic clock when it first became a member. */
  firstJoinedMs: number | undefined;
  /** The seed that sent the member list of the last join, until it accepts this node again. */
  greeter: Peer | undefined;
  /** True if this instance was a member before, and keeps its generation. */
  isRejoin = false;

  get hasData(): boolean {
    return this.firstJoinedMs !== undefined && !this.isSyncing;
  }

  startSync(hasSavedMap: boolean): void {
    this.isSyncing = true;
    this.isMapSettled = hasSavedMap;
  }

  /** @param greeter undefined if this node starts a cluster alone */
  finishJoin({ now, wallMs }: JoinTime, greeter: Peer | undefined): void {
    this.hasJoined = true;
    this.joined = { now, wallMs };
    this.firstJoinedMs ??= now;
    this.greeter = greeter;
  }

  finishSync(): void {
    this.isSyncing = false;
  }

  settleMap(): void {
    this.isMapSettled = true;
  }

  startRejoin(): void {
    this.isRejoin ||= this.hasJoined;
    this.hasJoined = false;
  }
}
