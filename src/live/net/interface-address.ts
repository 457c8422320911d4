import { networkInterfaces, type NetworkInterfaceInfo } from 'node:os';

/** True for an address that stands for all interfaces. */
export function isWildcard(ip: string): boolean {
  return ip === '0.0.0.0' || ip === '::';
}

/**
 * Returns the address at which others reach a socket that is bound to `ip`. For a wildcard that is
 * the address of an interface, or loopback if this machine has no other.
 *
 * @param current returned again as long as no other address replaces it
 */
export function reachableIp(
  ip: string,
  current?: string,
  interfaces: readonly NetworkInterfaceInfo[] = allInterfaces(),
): string {
  if (!isWildcard(ip)) return ip;
  const family = ip === '::' ? 'IPv6' : 'IPv4';
  const external = interfaces
    .filter((each) => each.family === family && !each.internal)
    .map(({ address }) => address)
    .filter((address) => !address.startsWith('fe80:'));
  if (current !== undefined && external.includes(current)) return current;
  return external[0] ?? current ?? (family === 'IPv6' ? '::1' : '127.0.0.1');
}

function allInterfaces(): NetworkInterfaceInfo[] {
  return Object.values(networkInterfaces()).flatMap((addresses) => addresses ?? []);
}
