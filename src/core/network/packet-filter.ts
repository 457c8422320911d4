import { UsageError } from '../errors.ts';

/** Headers of IPv6 and UDP. */
export const UDP_HEADER_BYTES = 48;

/** Faults that stop packets and no streams: blocked UDP, and an MTU without fragments. */
export class PacketFilter<Place> {
  readonly #cuts = new Map<string, (from: Place, to: Place) => boolean>();
  /** Undefined stands for all places. */
  readonly #mtuAt = new Map<Place | undefined, number>();

  get isOn(): boolean {
    return this.#cuts.size > 0 || this.#mtuAt.size > 0;
  }

  /** Stops one direction; replaces a cut of the same name. Undefined stands for all places. */
  cut(name: string, from: readonly Place[] | undefined, to: readonly Place[] | undefined): void {
    const [senders, receivers] = [from && new Set(from), to && new Set(to)];
    this.#cuts.set(name, (a, b) => (senders?.has(a) ?? true) && (receivers?.has(b) ?? true));
  }

  /** Removes one cut, or all. */
  heal(name?: string): void {
    if (name === undefined) this.#cuts.clear();
    else this.#cuts.delete(name);
  }

  /** Sets the MTU of the whole network, or of the link of one place. 0: no limit. */
  setMtu(bytes: number, place?: Place): void {
    if (!(bytes >= 0 && bytes < Infinity)) {
      throw new UsageError('BAD_OPTION', `mtu: expected 0 or more bytes, not ${bytes}`);
    }
    if (bytes === 0) this.#mtuAt.delete(place);
    else this.#mtuAt.set(place, bytes);
  }

  /** @param bytes size of the datagram, without the headers of IP and UDP */
  drops(from: Place, to: Place, bytes: number): boolean {
    for (const stops of this.#cuts.values()) if (stops(from, to)) return true;
    const exceeds = (place?: Place): boolean =>
      bytes + UDP_HEADER_BYTES > (this.#mtuAt.get(place) ?? Infinity);
    return exceeds() || exceeds(from) || exceeds(to);
  }
}
