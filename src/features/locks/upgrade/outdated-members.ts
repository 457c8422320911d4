/**
 * Recognises processes of release 0.2, which know neither claims nor sessions. Such a process gets
 * no vote and no lock. While it takes part, nobody else gets a new lock either.
 */
import { BoundedMap, type NodeId } from '../../../core/index.ts';
import type { LockEnv } from '../contract/env.ts';
import { CALLERS_MAX, SILENCE_MS } from '../contract/limits.ts';
import type { LocalNode } from '../node/local-node.ts';
import type { Route } from '../contract/messages.ts';

export class OutdatedMembers {
  readonly #node: LocalNode;
  readonly #known = new BoundedMap<NodeId, true>(CALLERS_MAX);
  #blocker: { readonly name: string; readonly untilMs: number } | undefined;

  constructor(node: LocalNode) {
    this.#node = node;
  }

  /** A poll does not show the release of its sender. Its syncs, grants and batches do. */
  has({ nodeId }: Route): boolean {
    return this.#known.has(nodeId) || this.#node.members.isOutdated(nodeId);
  }

  /** Returns the name of the member that stops the locks at present. */
  blocker(now: number): string | undefined {
    return now < (this.#blocker?.untilMs ?? -Infinity) ? this.#blocker?.name : undefined;
  }

  /** Takes a message of such a process. A guest or a limited role stops no lock of the others. */
  note(env: LockEnv, route: Route): void {
    const { members, leaderState } = this.#node;
    const name = members.nameOf(route.nodeId);
    const peer = this.#node.peerOf(route);
    this.#known.setNewest(route.nodeId, true);
    if (name === undefined) return; // Until it has joined, it may be a guest.
    env.emit({ type: 'lock-member-outdated', name });
    if (members.isGuest(peer) || !members.permits(env, peer, '*')) return;
    this.#blocker = { name, untilMs: env.now + SILENCE_MS };
    leaderState?.suspend(env.now);
  }
}

export function outdatedText(name: string): string {
  return (
    `member ${name} runs release 0.2, which cannot share locks with this release: ` +
    'upgrade all processes to release 0.3 and then to 0.4 first'
  );
}
