/**
 * Response rate limiting. The sender of a UDP query can be forged, and an answer is much larger
 * than its query, so an open server could be used to flood a third party.
 */
import { BlockList, isIPv6 } from 'node:net';
import { BoundedMap, isLoopback, RateLimit } from '../../core/index.ts';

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

/** Size of the largest response to an address. A private one can't be a victim on the internet. */
export function udpBytesMaxTo(ip: string): number {
  const isPrivate = isLoopback(ip) || PRIVATE.check(ip, isIPv6(ip) ? 'ipv6' : 'ipv4');
  return isPrivate ? PRIVATE_BYTES_MAX : PUBLIC_BYTES_MAX;
}

/** Private, shared and link-local ranges (RFC 6890). */
const PRIVATE = new BlockList();
PRIVATE.addSubnet('10.0.0.0', 8);
PRIVATE.addSubnet('100.64.0.0', 10);
PRIVATE.addSubnet('169.254.0.0', 16);
PRIVATE.addSubnet('172.16.0.0', 12);
PRIVATE.addSubnet('192.168.0.0', 16);
PRIVATE.addSubnet('fc00::', 7, 'ipv6');
PRIVATE.addSubnet('fe80::', 10, 'ipv6');

/** HAProxy's limit. macOS can't send much more in one datagram. */
const PRIVATE_BYTES_MAX = 8192;
/** Fits in the smallest IPv6 packet, so it's never fragmented. */
const PUBLIC_BYTES_MAX = 1232;
/** At most 250 kB/s to a public address, yet enough for a proxy that polls 200 services. */
export const CLIENT_ANSWERS_PER_SECOND = 200;
/** At most 2.5 MB/s to all public addresses. */
export const ANSWERS_PER_SECOND = 2000;
const REDIRECTS_PER_SECOND = 2000;
/** Bounds the memory that forged addresses can take. */
const CLIENTS_MAX = 4096;
