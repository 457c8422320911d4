/** Sends the leader's invitations, to members whose release can read them. */
import type { NodeId, Peer } from '../../../core/index.ts';
import { COPIES_LEVEL } from '../../../membership/wire/announcement.ts';
import { routeOf, type Route } from '../../kit/copy-record.ts';
import type { StateEnv } from '../wire/env.ts';
import type { LockedParts } from './parts.ts';

export class Invitations {
  readonly #parts: LockedParts;
  readonly #term: number;
  /** The members that are invited as soon as they have told their level. */
  readonly #unknown = new Set<NodeId>();

  constructor(parts: LockedParts, term: number) {
    this.#parts = parts;
    this.#term = term;
  }

  /** True if the member has said that it runs 0.9. */
  isOld({ address, nodeId }: Route): boolean {
    const { book, phases } = this.#parts.view;
    return (phases.of(book.peer(address, nodeId))?.level ?? COPIES_LEVEL) < COPIES_LEVEL;
  }

  /** @param id see `CopyInvite`. Unless it's 0, the member must have accepted before. */
  send(env: StateEnv, to: Route, id = 0): void {
    const { channels, view } = this.#parts;
    const peer = view.book.peer(to.address, to.nodeId);
    if (id === 0 && view.phases.of(peer) === undefined) {
      this.#unknown.add(to.nodeId);
      view.sendPhase(env, peer, 'ask');
    } else if (!this.isOld(to))
      channels.post(env, peer, { type: 'copy-invite', id, term: this.#term }, 'rare');
  }

  handlePhaseChange(env: StateEnv, peer: Peer): void {
    const route = routeOf(this.#parts.view.book, peer);
    if (this.#unknown.delete(route.nodeId)) this.send(env, route);
  }

  forget(nodeId: NodeId): void {
    this.#unknown.delete(nodeId);
  }
}
