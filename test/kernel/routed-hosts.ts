/**
 * Hosts with the network stack of the kernel, each in a namespace and in a subnet of its own. One
 * router joins them. It has no other interface, so nothing leaves the lab.
 */
import { Namespace } from './namespace.ts';

/** Address of a host. Hosts count from 1. */
export function ipOf(host: number, family: 4 | 6 = 4): string {
  return family === 4 ? `10.0.${host}.2` : `fd00:${host}::2`;
}

export class RoutedHosts {
  /** Its interface to host 1 is `to1`. */
  readonly router = new Namespace();
  readonly #hosts: Namespace[];

  constructor(hostCount: number) {
    this.#hosts = Array.from({ length: hostCount }, () => new Namespace());
  }

  get hostCount(): number {
    return this.#hosts.length;
  }

  /** Its interface is `eth0`. */
  host(host: number): Namespace {
    return this.#hosts[host - 1]!;
  }

  async connect(): Promise<void> {
    await Promise.all([this.router, ...this.#hosts].map(async (each) => each.created()));
    // Without the search for duplicates, IPv6 addresses work at once.
    const noDuplicates = 'echo 0 > /proc/sys/net/ipv6/conf/default/accept_dad';
    await this.router.sh(`${noDuplicates}
      echo 1 > /proc/sys/net/ipv4/ip_forward
      echo 1 > /proc/sys/net/ipv6/conf/all/forwarding`);
    for (const [index, host] of this.#hosts.entries()) {
      const i = index + 1;
      await host.sh(noDuplicates);
      await this.router.sh(`ip link add to${i} up type veth peer name eth0 netns ${host.pid}
        ip address add 10.0.${i}.1/24 dev to${i}
        ip address add fd00:${i}::1/64 dev to${i} nodad`);
      await host.sh(`ip link set lo up
        ip link set eth0 up
        ip address add ${ipOf(i)}/24 dev eth0
        ip address add ${ipOf(i, 6)}/64 dev eth0 nodad
        ip route add default via 10.0.${i}.1
        ip route add default via fd00:${i}::1`);
    }
  }

  async close(): Promise<void> {
    await Promise.all([this.router, ...this.#hosts].map(async (each) => each.close()));
  }
}
