import { formatAddress, ipOf, UsageError } from '../../core/index.ts';
import { externalIps, isWildcard, reachableIp } from '../../live/net/interface-address.ts';
import { parseListenAddress, type ListenAddress } from '../options/listen-address.ts';

/** Options of an agent for its DNS server. */
export interface DnsOptions {
  /**
   * Address of the DNS server, for example `127.0.0.1:8600`, or only a port. Port 0 picks a free
   * port. Default: none.
   */
  readonly serveDns?: string | undefined;
  /** Services are named `NAME.service.DOMAIN`. Default: `hearsay`. */
  readonly serveDnsDomain?: string | undefined;
}

export interface DnsSettings extends ListenAddress {
  /** In lower case, without a final dot. */
  readonly domain: string;
}

/**
 * Returns undefined without the option `serveDns`.
 *
 * @throws UsageError BAD_OPTION
 */
export function dnsSettings({ serveDns, serveDnsDomain }: DnsOptions): DnsSettings | undefined {
  if (serveDns === undefined) {
    if (serveDnsDomain === undefined) return undefined;
    const text = 'has no effect without a DNS server: set `serveDns`, or remove this option';
    throw new UsageError('BAD_OPTION', `serveDnsDomain: ${text}`);
  }
  const domain = (serveDnsDomain ?? 'hearsay').toLowerCase().replace(/\.$/, '');
  if (domain.length > DOMAIN_LENGTH_MAX || !domain.split('.').every(isLabel)) {
    throw new UsageError(
      'BAD_OPTION',
      `serveDnsDomain: expected a domain of up to ${DOMAIN_LENGTH_MAX} characters, such as ` +
        `consul or cluster.internal, not ${JSON.stringify(serveDnsDomain)}`,
    );
  }
  const { host, port } = parseListenAddress('serveDns', serveDns, 8600);
  const ip = ipOf(formatAddress(host, 1) ?? host);
  // Node.js can't tell which address a datagram was sent to, or choose the source of a reply.
  if (isWildcard(ip) && externalIps(ip).length > 1) {
    throw new UsageError(
      'BAD_OPTION',
      `serveDns: on ${ip}, replies can come from another address than the one asked, and ` +
        `clients discard those: use the address that they ask, such as ${reachableIp(ip)}`,
    );
  }
  return { host, port, domain };
}

/** True for a lower-case label of a host name (RFC 1123). */
function isLabel(text: string): boolean {
  return /^(?!-)[a-z\d-]{1,63}(?<!-)$/.test(text);
}

/** Leaves room for the longest service name within the 253 characters of a DNS name. */
const DOMAIN_LENGTH_MAX = 128;
