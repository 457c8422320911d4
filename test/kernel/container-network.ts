/**
 * What a container platform gives its processes: a namespace, an address and a host name for each,
 * one bridge, and a real name server. The bridge has no route out.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import type { Agent } from 'node:http';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { AppProcess } from '../support/app-process.ts';
import { ownHomeEnv } from '../support/own-home.ts';
import { Gateway } from './gateway.ts';
import { NameServer } from './name-server.ts';
import { Namespace } from './namespace.ts';

/** Address of the bridge and of the name server. */
export const BRIDGE_IP = '10.1.0.1';

/** A firewall drops in silence, or rejects as if no process listened. */
export type Verdict = 'drop' | 'reject';

export function blockingRules(ips: readonly string[], verdict: Verdict): string[] {
  const rules = ips.map((ip) => `ip saddr ${ip} ${verdict}`);
  if (verdict === 'drop') return rules;
  const resets = ips.map((ip) => `ip saddr ${ip} meta l4proto tcp reject with tcp reset`);
  // The rejections of the other side must arrive.
  return ['tcp flags & rst == rst accept', 'meta l4proto icmp accept', ...resets, ...rules];
}

export class Container {
  readonly namespace = new Namespace();
  readonly hostname: string;
  readonly ip: string;
  /** Age of the answers that it gets from the name server. */
  readonly staleMs: number;
  /** Shell script that runs before each process. It may mount folders. */
  setup = '';
  readonly #home: string;

  constructor(number: number, folder: string, staleMs: number) {
    this.hostname = `web-${number}`;
    this.ip = `10.1.${1 + Math.floor(number / 200)}.${1 + (number % 200)}`;
    this.staleMs = staleMs;
    this.#home = join(folder, this.hostname);
    mkdirSync(this.#home);
    // Its own search domain gives it its own view of each name.
    const resolver = `nameserver ${BRIDGE_IP}\nsearch ${this.hostname}.test\n`;
    writeFileSync(join(this.#home, 'resolv.conf'), resolver);
  }

  /** Starts Node.js. */
  start(args: readonly string[], cwd: string, env: NodeJS.ProcessEnv): AppProcess {
    const script = `mount --bind "$HOME/resolv.conf" /etc/resolv.conf
      echo ${this.hostname} > /proc/sys/kernel/hostname
      ${this.setup}
      exec "$@"`;
    const isolated = ['unshare', '--mount', '--uts', 'sh', '-ec', script, 'sh'];
    return this.namespace.start([...isolated, process.execPath, ...args], {
      cwd,
      env: { ...ownHomeEnv(this.#home), HOSTNAME: this.hostname, ...env },
    });
  }

  /** Blocks all packets from these addresses, and no others. */
  async block(ips: readonly string[], verdict: Verdict): Promise<void> {
    await this.namespace.filter(blockingRules(ips, verdict), 'input priority 0');
  }
}

export class ContainerNetwork {
  /** False for a container that the name server hides from another. */
  shows: (listed: Container, viewer: Container) => boolean = () => true;
  /** Has the bridge. */
  readonly host: Namespace;
  readonly #folder: string;
  readonly #name: string;
  readonly #containers = new Set<Container>();
  /** When each container was added to the name, and when it was removed. */
  readonly #listings = new Map<Container, { fromMs: number; untilMs: number }>();
  readonly #helpers: (Gateway | NameServer)[] = [];
  #publishing: Promise<void> | undefined;
  #isClosed = false;

  /**
   * @param name has the addresses of the containers
   * @param host a namespace that has its bridge already, instead of `open()`
   */
  constructor(folder: string, name: string, host = new Namespace()) {
    this.host = host;
    this.#folder = folder;
    this.#name = name;
  }

  async open(): Promise<void> {
    await this.host.created();
    await this.host.sh(`ip link set lo up
      ip link add bridge0 address 02:00:00:00:00:01 up type bridge
      ip address add ${BRIDGE_IP}/16 dev bridge0`);
    const server = new NameServer(this.host, this.#folder);
    this.#helpers.push(server);
    await server.started();
    this.#publishing = this.#keepPublishing(server);
  }

  /** Creates a container, and adds its address to the name. */
  async add(staleMs: number): Promise<Container> {
    const number = this.#listings.size + 1;
    const container = new Container(number, this.#folder, staleMs);
    this.#containers.add(container);
    this.#listings.set(container, { fromMs: performance.now(), untilMs: Infinity });
    await container.namespace.created();
    await this.host.sh(`ip link add to${number} up master bridge0 type veth \
      peer name eth0 netns ${container.namespace.pid}`);
    await container.namespace.sh(`ip link set lo up
      ip link set eth0 up
      ip address add ${container.ip}/16 dev eth0
      ip route add default via ${BRIDGE_IP}`);
    return container;
  }

  /** Removes a container whose process has ended. Its silent address can stay in the name. */
  async remove(container: Container, listedForMs = 0): Promise<void> {
    this.#containers.delete(container);
    this.#listings.get(container)!.untilMs = performance.now() + listedForMs;
    await container.namespace.close();
  }

  /** Returns an agent by which this process reaches the containers. */
  async agent(): Promise<Agent> {
    const gateway = new Gateway(this.host, this.#folder);
    this.#helpers.push(gateway);
    await gateway.started();
    return gateway.agent();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#publishing;
    await Promise.all(this.#helpers.map(async (helper) => helper.kill()));
    await Promise.all([...this.#containers].map(async (each) => this.remove(each)));
    await this.host.close();
  }

  async #keepPublishing(server: NameServer): Promise<void> {
    for (let served = ''; !this.#isClosed; await sleep(PUBLISH_MS)) {
      const records = this.#currentRecords();
      if (String(records) !== served) await server.serve(records);
      served = String(records);
    }
  }

  #currentRecords(): string[] {
    return [...this.#containers].flatMap((viewer) => {
      const thenMs = performance.now() - viewer.staleMs;
      return [...this.#listings]
        .filter(([, { fromMs, untilMs }]) => fromMs <= thenMs && thenMs < untilMs)
        .filter(([listed]) => this.shows(listed, viewer))
        .map(([{ ip }]) => `${ip} ${this.#name}.${viewer.hostname}.test`);
    });
  }
}

/** Interval at which the name server gets changes. It adds to the age of all answers. */
const PUBLISH_MS = 50;
