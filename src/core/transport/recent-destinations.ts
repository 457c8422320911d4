import type { Peer } from '../contract/identity.ts';
import { BoundedMap } from '../limits/bounded-map.ts';
import { RECENT_SEND_MS } from './node-id-discovery.ts';

/** More than the members to which a node sends packets within ten seconds. */
const ROUTES_MAX = 4096;

/** Time of the last packet to each route, because a `gone` is accepted only after a recent send. */
export class RecentDestinations {
  readonly #sentAt = new BoundedMap<Peer, number>(ROUTES_MAX);

  record(peer: Peer, now: number): void {
    this.#sentAt.setNewest(peer, now);
  }

  has(peer: Peer, now: number): boolean {
    return now - (this.#sentAt.get(peer) ?? -Infinity) <= RECENT_SEND_MS;
  }
}
