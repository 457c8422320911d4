import { parseHostPort, type HostPort } from '../../core/index.ts';
import type { ObservedMember } from './observed-member.ts';

/**
 * Asks the given nodes one after the other, then some members that were alive, until one answers.
 * Each gets half of the time that is left, and the last one all of it.
 *
 * Rejects with the error of the first node.
 *
 * @param members last list
 */
export async function askInTurn<T>(
  given: readonly HostPort[],
  members: Iterable<ObservedMember>,
  timeoutMs: number,
  ask: (node: HostPort, timeoutMs: number) => Promise<T>,
): Promise<T> {
  const live = [...members].filter(({ status }) => status === 'alive').slice(0, MEMBERS_MAX);
  const nodes = [...given, ...live.flatMap(({ address }) => parseHostPort(address) ?? [])];
  const end = performance.now() + timeoutMs;
  let failure: unknown;
  for (const [i, node] of nodes.entries()) {
    const leftMs = Math.max(1, end - performance.now());
    const shareMs = i === nodes.length - 1 ? leftMs : leftMs / 2;
    try {
      return await ask(node, Math.ceil(shareMs));
    } catch (error) {
      failure ??= error;
    }
  }
  throw failure;
}

const MEMBERS_MAX = 3;
