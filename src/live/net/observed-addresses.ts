import { BoundedMap, type Address, familyOf } from '../../core/index.ts';

const ALTERNATES_MAX = 4096;

/**
 * Addresses for members that advertise an IP family without a socket here.
 *
 * A member with sockets for IPv4 and IPv6 advertises only one address. This node learns the other
 * one as the source of packets and streams. Two nodes without a common family cannot connect.
 */
export class ObservedAddresses {
  readonly #localFamilies: ReadonlySet<4 | 6>;
  readonly #alternates = new BoundedMap<Address, Address>(ALTERNATES_MAX);

  /** @param localFamilies IP families of the sockets of this node */
  constructor(localFamilies: Iterable<4 | 6>) {
    this.#localFamilies = new Set(localFamilies);
  }

  /** Returns the address itself or an alternate one. Undefined: no socket can reach it. */
  reachableAddress(address: Address): Address | undefined {
    return this.#localFamilies.has(familyOf(address)) ? address : this.#alternates.get(address);
  }

  /** Notes that the member with the advertised `address` uses `source` as well. */
  learn(address: Address, source: Address): void {
    if (this.#localFamilies.has(familyOf(address)) || !this.#localFamilies.has(familyOf(source)))
      return;
    if (this.#alternates.get(address) === source) return;
    this.#alternates.setNewest(address, source);
  }
}
