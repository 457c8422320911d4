import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { Namespace } from '../../test/kernel/namespace.ts';
import type { AppProcess } from '../../test/support/app-process.ts';
import { busyMs } from '../support/machine.ts';
import { cpuMsOf, rssBytesOf } from '../support/process-costs.ts';
import { nowMs } from '../support/steps.ts';
import type { Costs, Fleet } from './phases.ts';
import { sideOf, Views } from './views.ts';

/** Any 32 bytes. */
export const SECRET = Buffer.alloc(32, 'hearsay').toString('base64');
/** Below the ports that the kernel picks for connections. */
const FIRST_PORT = 20_000;

export function addressOf(member: number, host = sideOf(member)): string {
  return `${ipOf(host)}:${FIRST_PORT + member}`;
}

/** Real processes on hosts that are network namespaces. A bridge on host 0 acts as their switch. */
export abstract class ProcessFleet implements Fleet {
  readonly size: number;
  readonly views: Views;
  /** A partition separates the even hosts from the odd ones. The switch port of host 1 is `to1`. */
  protected readonly hosts: readonly [Namespace, ...Namespace[]];
  readonly #processes: AppProcess[] = [];
  /** Running processes. */
  readonly #measured = new Set<AppProcess>();
  #cpuMsOfKilled = 0;

  constructor(size: number, hostCount = 2) {
    this.size = size;
    this.views = new Views(size);
    const others = Array.from({ length: hostCount - 1 }, () => new Namespace());
    this.hosts = [new Namespace(), ...others];
  }

  abstract start(): Promise<void>;

  get nowMs(): number {
    return nowMs();
  }

  async open(): Promise<void> {
    const [first] = this.hosts;
    await Promise.all(this.hosts.map((host) => host.created()));
    // Without a MAC address of its own, the bridge would change it when a port is removed.
    await first.sh('ip link add wire address 02:00:00:00:00:01 type bridge');
    for (const [i, host] of this.hosts.entries()) {
      const cable = `type veth peer name wire netns ${host.pid}`;
      if (i > 0) await first.sh(`ip link add to${i} up master wire ${cable}`);
      await host.sh(`ip addr add ${ipOf(i)}/24 dev wire; ip link set wire up; ip link set lo up`);
    }
  }

  async close(): Promise<void> {
    await Promise.all(this.#processes.map((one) => one.kill()));
    await Promise.all(this.hosts.map((host) => host.close()));
  }

  /** @throws Error with its last lines if a process has ended by itself */
  costs(): Costs {
    let [cpuMs, rssBytes, privateBytes] = [this.#cpuMsOfKilled, 0, 0];
    for (const { child, lines } of this.#measured) {
      if ((child.exitCode ?? child.signalCode) !== null)
        throw new Error(`a member has ended:\n${lines.slice(-20).join('\n')}`);
      cpuMs += cpuMsOf(child);
      rssBytes += rssBytesOf(child);
      privateBytes += rssBytesOf(child, 'RssAnon');
    }
    const total = (table: string, name: string): number =>
      this.hosts.reduce((sum, host) => sum + counterOf(host, table, name), 0);
    return {
      cpuMs,
      busyMs: busyMs(),
      rssBytes,
      privateBytes,
      bytes: total('IpExt', 'OutOctets'),
      packets: total('Udp', 'OutDatagrams'),
    };
  }

  async sleep(ms: number): Promise<void> {
    await sleep(ms);
  }

  /** Drops packets on arrival, so that the sender gets no error. */
  async partition(): Promise<void> {
    const cut = (host: Namespace, index: number): Promise<void> => {
      const others = [...this.hosts.keys()].filter((other) => sideOf(other) !== sideOf(index));
      return host.filter([`ip saddr { ${others.map(ipOf).join(', ')} } drop`], 'input priority 0');
    };
    await Promise.all(this.hosts.map(cut));
  }

  async heal(): Promise<void> {
    await Promise.all(this.hosts.map((host) => host.filter([])));
  }

  protected spawn(host: number, command: string[], onLine: (line: string) => void): AppProcess {
    const started = this.hosts[host]!.start(command);
    for (const input of [started.child.stdout, started.child.stderr])
      createInterface({ input }).on('line', onLine);
    this.#processes.push(started);
    this.#measured.add(started);
    return started;
  }

  protected kill(victim: AppProcess): void {
    this.#cpuMsOfKilled += cpuMsOf(victim.child);
    this.#measured.delete(victim);
    victim.child.kill('SIGKILL');
  }
}

function ipOf(host: number): string {
  return `10.0.0.${host + 1}`;
}

/** A network counter of the kernel for this namespace. It includes loopback. */
export function counterOf({ pid }: Namespace, table: string, name: string): number {
  const texts = ['netstat', 'snmp'].map((file) => readFileSync(`/proc/${pid}/net/${file}`, 'utf8'));
  const rows = texts.join('').match(new RegExp(`^${table}:.*`, 'gm'))!;
  const [names, values] = rows.map((row) => row.split(' '));
  return Number(values![names!.indexOf(name)]);
}
