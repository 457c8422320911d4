import { HearsayError, notRunningError } from '../../core/index.ts';
import type { Address, HostEvent, NodeId } from '../../core/index.ts';
import type { HearsayEvent } from '../protocol/features.ts';
import type { NodeInstance } from '../node-instance.ts';
import type { Logger } from '../events/logger.ts';
import { type Member, isLive } from '../../membership/api/member.ts';
import type { AbortSignalLike } from '../../membership/api/node-handle.ts';
import type { Platform } from '../platform.ts';

export interface WaitOptions {
  readonly seeds: readonly string[];
  /** True if the node keeps trying the seeds after the timeout. */
  readonly keepSeeds: boolean;
  readonly timeoutMs: number;
  readonly signal: AbortSignalLike | undefined;
  readonly logger: Logger;
}

/**
 * Contacts each seed as soon as it has an address. Resolves when this node knows a live member at
 * one of them. Behind NAT a member can answer at an address that it does not advertise; it counts,
 * too.
 *
 * @throws HearsayError JOIN_TIMEOUT, ABORTED, or NOT_RUNNING if the node stops meanwhile
 */
export async function waitForMember(
  platform: Platform,
  instance: NodeInstance,
  { seeds, keepSeeds, timeoutMs, signal, logger }: WaitOptions,
): Promise<void> {
  const wanted = new Set<Address>();
  const answered = new Set<NodeId>();
  const isWanted = (member: Pick<Member, 'address' | 'nodeId' | 'status'>): boolean =>
    isLive(member) && (wanted.has(member.address) || answered.has(member.nodeId));
  const isMemberKnown = (): boolean => [...instance.allMembers()].some(isWanted);
  let cleanUp = (): void => {};
  try {
    await new Promise<void>((resolve, reject) => {
      const handleEvent = (event: HearsayEvent | HostEvent): void => {
        if (event.type === 'stopped' || event.type === 'failed') reject(notRunningError('join'));
        if (event.type === 'introduced' && wanted.has(event.address)) {
          answered.add(event.nodeId);
          if (isMemberKnown()) resolve();
        }
        if ('member' in event && isWanted(event.member)) resolve();
      };
      const abort = (): void =>
        reject(
          new HearsayError('ABORTED', 'the join was cancelled by its signal', {
            cause: signal?.reason,
          }),
        );
      const expire = (): void => {
        const places = wanted.size === 0 ? seeds : [...wanted];
        const text = `no member answered at ${places.join(' or ')} within ${timeoutMs / 1000} s`;
        reject(
          new HearsayError(
            'JOIN_TIMEOUT',
            text + (keepSeeds ? '; this node will keep trying' : ': check the address'),
          ),
        );
      };
      const stopListening = instance.host.on(handleEvent);
      const stopTimer = platform.after(timeoutMs, expire);
      cleanUp = () => {
        stopListening();
        stopTimer();
        signal?.removeEventListener('abort', abort);
      };
      signal?.addEventListener('abort', abort);
      const contact = (addresses: readonly Address[]): void => {
        const others = addresses.filter((address) => !wanted.has(address));
        if (instance.phase !== 'running' || others.length === 0) return;
        for (const address of others) wanted.add(address);
        instance.command('join', (protocol, env) => protocol.join(env, others));
        if (isMemberKnown()) resolve();
      };
      const contactAll = async (): Promise<void> => {
        const { addresses, unresolved } = await platform.resolve(seeds, contact);
        contact(addresses);
        const text = unresolved.map(({ seed, why }) => `${seed} ${why}`).join(', ');
        if (wanted.size === 0) reject(new HearsayError('JOIN_TIMEOUT', text));
        else if (text !== '') logger.warn(`seed ${text}`);
      };
      if (signal?.aborted === true) abort();
      else contactAll().catch(reject);
    });
  } finally {
    cleanUp();
  }
}
