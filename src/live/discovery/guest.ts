/** Options and source of a command or script that visits the cluster of an application. */
import { SILENT } from '../../core/logger.ts';
import { parseHostPort } from '../../core/index.ts';
import type { NoProcessList, ProcessList } from '../../features/locks/contract/process-list.ts';
import { GUEST_TAG, type GuestRole } from '../../membership/members/guest.ts';
import type { Discovery } from './discover.ts';

/** Query that only nodes without a given name answer. */
export const DISCOVERY_QUERY = 'hearsay:discovery';

export function asGuest(discovery: Discovery, role: GuestRole): Discovery {
  const options = { ...discovery.options, tags: { [GUEST_TAG]: role } };
  if (role === 'voter') return { ...discovery, options };
  // Lists show the port of the application, so an observer takes another one.
  return onAnyPort({ ...discovery, options: { ...options, logger: SILENT } });
}

/** Leaves the port of `bind` to the application. */
export function onAnyPort({ options, ...discovery }: Discovery): Discovery {
  const bind = [options.bind ?? []].flat().map((text) => `${withoutPort(text)}:0`);
  const advertise = options.advertise && withoutPort(options.advertise);
  return { ...discovery, options: { ...options, bind, advertise } };
}

/** Returns the same addresses for a node that asks the leader, but never votes. */
export function withoutVote(list: ProcessList | NoProcessList): ProcessList | NoProcessList {
  if ('refusal' in list) return list;
  return {
    settleMs: list.settleMs,
    isFixed: list.isFixed === true,
    mayVote: false,
    get isRefereed() {
      return list.isRefereed;
    },
    addresses: () => list.addresses(),
    listedForMs: () => Infinity,
    problem: undefined,
  };
}

function withoutPort(text: string): string {
  const host = parseHostPort(text, 0)?.host ?? text;
  return host.includes(':') ? `[${host}]` : host;
}
