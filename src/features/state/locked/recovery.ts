/**
 * Brings a new leader every write that was confirmed before its term.
 *
 * One recorded copy is enough, if it has first adopted the term, so that the old leader can confirm
 * nothing more. If every copy is gone, the live members and the copies' disks have what is left.
 */
import type { NodeId } from '../../../core/index.ts';
import { isGuest } from '../../../membership/members/guest.ts';
import { routeOf } from '../../kit/copy-record.ts';
import type { Copy, CopyObstacle, CopyRecord, Disk, Route } from '../../kit/copy-record.ts';
import { hasLeft } from '../entries/serves-data.ts';
import type { StateEnv } from '../wire/env.ts';
import type { Invitations } from './invitations.ts';
import { obstacleOf } from './obstacles.ts';
import type { LockedParts } from './parts.ts';
import type { Pull } from './pulls.ts';
import { Retries } from './retries.ts';

export class Recovery {
  readonly #parts: LockedParts;
  readonly #record: CopyRecord;
  readonly #invitations: Invitations;
  readonly #retries: Retries;
  /** The members that have adopted the term, with their disks. */
  readonly #sealed = new Map<NodeId, Disk | undefined>();
  readonly #pulls = new Map<NodeId, Pull>();

  constructor(parts: LockedParts, record: CopyRecord, invitations: Invitations) {
    this.#parts = parts;
    this.#record = record;
    this.#invitations = invitations;
    this.#retries = new Retries(parts);
    this.#sealed.set(parts.view.self.info.nodeId, parts.disk.info);
  }

  /** True while a live member is sending its map. */
  get isPulling(): boolean {
    const { book, roster } = this.#parts.view;
    return this.#pulls
      .values()
      .some(({ from }) => roster.isLivePeer(book.peer(from.address, from.nodeId)));
  }

  handleAccept({ nodeId }: Route, disk: Disk | undefined): void {
    if (this.#sealed.has(nodeId)) return;
    this.#sealed.set(nodeId, disk);
    this.#pulls.get(nodeId)?.cancel();
    this.#pulls.delete(nodeId);
  }

  /** Does what is due. Returns what it still waits for, or undefined once it's complete. */
  advance(env: StateEnv): CopyObstacle | undefined {
    const { view } = this.#parts;
    const { recorded } = this.#record;
    const isOwn = ({ nodeId }: Route): boolean => nodeId === view.self.info.nodeId;
    if (recorded?.length === 0 || recorded?.some(isOwn) === true) return undefined;
    const running = recorded?.filter((copy) => !this.#isGone(env, copy)) ?? [];
    if (running.length === 0) return this.#gather(env, recorded ?? []);
    this.#seal(env, running);
    const isPulled = (copy: Route): boolean =>
      this.#sealed.has(copy.nodeId) && this.#pull(env, copy);
    return running.some(isPulled) ? undefined : this.#obstacle('copy', running);
  }

  cancel(): void {
    for (const pull of this.#pulls.values()) pull.cancel();
    this.#pulls.clear();
  }

  /** Pulls from the live members, because no copy runs, or none is known. */
  #gather(env: StateEnv, gone: readonly Copy[]): CopyObstacle | undefined {
    const { disk, view } = this.#parts;
    const sources = this.#sourcesFor(gone);
    if (view.progress.isSyncing) return this.#obstacle('member', sources);
    // The last one to leave has handed its map over. If one has crashed, nobody may have it.
    const disks = gone.every((copy) => this.#hasLeft(copy))
      ? []
      : gone.flatMap((copy) => copy.disk ?? []);
    const isHeir = ({ nodeId }: Route): boolean =>
      disks.some(({ id }) => id === this.#sealed.get(nodeId)?.id);
    const awaited = sources.some(isHeir)
      ? []
      : disks.filter((one) => !disk.host.isDiskDeleted?.(one));
    const names = awaited.map(({ name, path }) => `${path} of ${name}`);
    if (awaited.length > 0) {
      this.#seal(env, sources);
      if (view.candidates?.isOverridden(env.now) !== true) return obstacleOf('disk', names);
    }
    // A member that has left may have handed its map to one that was pulled before.
    if (this.#pulls.values().some(({ from }) => this.#hasLeft(from))) this.cancel();
    const missing = sources.filter((source) => !this.#pull(env, source));
    if (missing.length > 0) return this.#obstacle('member', missing);
    if (awaited.length > 0) env.emit({ type: 'disks-given-up', names });
    return undefined;
  }

  /** This node, the oldest members, the voters, and those that may have a copy's disk. */
  #sourcesFor(gone: readonly Copy[]): Route[] {
    const { view } = this.#parts;
    const { voters } = this.#record;
    const names = gone.map(({ disk }) => disk?.name);
    const addresses = [...gone, ...voters].map(({ address }) => address);
    const others = [...view.liveMembers()]
      .filter((info) => view.isOtherMember(info.peer) && !isGuest(info))
      .sort((a, b) => a.generation - b.generation)
      .filter(
        ({ name, peer }, i) =>
          i < OLDEST_COUNT || names.includes(name) || addresses.includes(view.book.addressOf(peer)),
      );
    return [view.self.info, ...others].map(({ peer }) => routeOf(view.book, peer));
  }

  #seal(env: StateEnv, members: readonly Route[]): void {
    if (!this.#retries.take(env.now)) return;
    for (const one of members) if (!this.#sealed.has(one.nodeId)) this.#invitations.send(env, one);
  }

  #pull(env: StateEnv, from: Route): boolean {
    const pull = this.#pulls.getOrInsertComputed(from.nodeId, () => this.#parts.pulls.start(from));
    return pull.hasEntries(env);
  }

  #obstacle(type: 'copy' | 'member', members: readonly Route[]): CopyObstacle {
    const { book, roster, self } = this.#parts.view;
    const nameOf = ({ address, nodeId }: Route): string =>
      roster.info(roster.slotOfPeer(book.peer(address, nodeId)))?.name ?? address;
    const isRefusing = members.some(({ nodeId }) => this.#pulls.get(nodeId)?.isRefusing === true);
    return isRefusing ? obstacleOf('room', [self.name]) : obstacleOf(type, members.map(nameOf));
  }

  #isGone({ now }: StateEnv, { address, nodeId }: Route): boolean {
    const { book, candidates, roster } = this.#parts.view;
    return (
      candidates?.isGone(now, nodeId, address) ?? !roster.isLivePeer(book.peer(address, nodeId))
    );
  }

  #hasLeft({ address, nodeId }: Route): boolean {
    return hasLeft(this.#parts.view, this.#parts.view.book.peer(address, nodeId));
  }
}

/** More members than gossip usually leaves without a write. */
const OLDEST_COUNT = 16;
