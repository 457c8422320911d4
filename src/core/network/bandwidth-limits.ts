import { BandwidthQueue, type Bandwidth } from './bandwidth-queue.ts';

/** `up`: for outgoing traffic. `down`: for incoming traffic. */
interface DuplexLink {
  readonly up: BandwidthQueue;
  readonly down: BandwidthQueue;
}

/** Links with limited bandwidth, for all places or some. Full duplex. */
export class BandwidthLimits<Place> {
  /** For places without a link of their own. */
  #common: Bandwidth | undefined;
  readonly #own = new Map<Place, DuplexLink>();
  readonly #shared = new Map<Place, DuplexLink>();
  #isOn = false;

  /** A field, not computed, because it is read for each packet. */
  get isOn(): boolean {
    return this.#isOn;
  }

  /** Sets the link of all places, or of one instead. Undefined: no limit. */
  set(bandwidth: Bandwidth | undefined, place?: Place): void {
    const link = bandwidth && duplexLink(bandwidth); // May throw, so it comes first.
    if (place === undefined) {
      this.#common = bandwidth;
      this.#shared.clear();
    } else if (link === undefined) this.#own.delete(place);
    else this.#own.set(place, link);
    this.#isOn = this.#common !== undefined || this.#own.size > 0;
  }

  /** Returns undefined if there is no limit. */
  linkOf(place: Place): DuplexLink | undefined {
    const own = this.#own.get(place) ?? this.#shared.get(place);
    if (own !== undefined || this.#common === undefined) return own;
    const link = duplexLink(this.#common);
    this.#shared.set(place, link);
    return link;
  }
}

function duplexLink(bandwidth: Bandwidth): DuplexLink {
  return { up: new BandwidthQueue(bandwidth), down: new BandwidthQueue(bandwidth) };
}
