/**
 * Response rate limiting. The sender of a UDP query can be forged, and an answer is much larger
 * than its query, so an open server could be used to flood a third party.
 */
import { BoundedMap, RateLimit } from '../../core/index.ts';

export class UdpLimits {
  readonly #clients = new BoundedMap<string, RateLimit>(CLIENTS_MAX);
  readonly #answers = new RateLimit(ANSWERS_PER_SECOND);
  readonly #redirects = new RateLimit(REDIRECTS_PER_SECOND);

  /** A real client over the limit is sent to TCP, where it can't be mistaken for another. */
  decide(now: number, ip: string): 'answer' | 'redirect' | 'drop' {
    const client = this.#clients.get(ip) ?? new RateLimit(CLIENT_ANSWERS_PER_SECOND);
    this.#clients.setNewest(ip, client);
    if (client.allow(now) && this.#answers.allow(now)) return 'answer';
    return this.#redirects.allow(now) ? 'redirect' : 'drop';
  }
}

/** Fits in the smallest IPv6 packet, so it's never fragmented. */
export const REMOTE_UDP_BYTES_MAX = 1232;
/** At most 250 kB/s to one address, yet enough for a proxy that polls 200 services. */
export const CLIENT_ANSWERS_PER_SECOND = 200;
/** At most 2.5 MB/s in total. */
export const ANSWERS_PER_SECOND = 2000;
const REDIRECTS_PER_SECOND = 2000;
/** Bounds the memory that forged addresses can take. */
const CLIENTS_MAX = 4096;
