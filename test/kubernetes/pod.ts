/** A pod with one container: a network namespace, a service account, and a process of Node.js. */
import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Namespace } from '../kernel/namespace.ts';
import type { Program } from '../kernel/replicas.ts';
import type { History } from '../recipes/history.ts';
import type { AppProcess } from '../support/app-process.ts';
import { ownHomeEnv } from '../support/own-home.ts';
import { API_IP, BRIDGE_IP, NAMESPACE, type ControlPlane } from './control-plane.ts';

export interface PodOptions {
  readonly name: string;
  readonly node: string;
  /** Differs for all pods of a test. It gives the address. */
  readonly number: number;
  readonly program: Program;
  readonly folder: string;
  readonly history: History;
}

export class Pod {
  readonly name: string;
  readonly node: string;
  readonly ip: string;
  readonly #options: PodOptions;
  readonly #network = new Namespace();
  readonly #home: string;
  #hostNetwork: Namespace | undefined;
  #process: AppProcess | undefined;
  #isStopped = false;

  constructor(options: PodOptions) {
    const { folder, name, node, number } = options;
    this.name = name;
    this.node = node;
    this.ip = `10.1.${1 + Math.floor(number / 200)}.${1 + (number % 200)}`;
    this.#options = options;
    this.#home = join(folder, name);
  }

  /** Of the latest process. */
  get pid(): number {
    return this.#process!.child.pid!;
  }

  /** Starts the process, and starts it again whenever it ends. */
  async start({ ca, network }: ControlPlane, token: string): Promise<void> {
    const search = `${NAMESPACE}.svc.cluster.local svc.cluster.local cluster.local`;
    const resolver = `search ${search}\nnameserver ${BRIDGE_IP}\noptions ndots:5\n`;
    mkdirSync(join(this.#home, 'account'), { recursive: true });
    writeFileSync(join(this.#home, 'resolv.conf'), resolver);
    writeFileSync(join(this.#home, 'account/ca.crt'), ca);
    writeFileSync(join(this.#home, 'account/namespace'), NAMESPACE);
    this.setToken(token);
    this.#hostNetwork = network;
    await this.#network.created();
    await network.sh(`ip link add to${this.#options.number} up master bridge0 type veth \
      peer name eth0 netns ${this.#network.pid}`);
    await this.#network.sh(`ip link set lo up
      ip link set eth0 up
      ip address add ${this.ip}/16 dev eth0
      ip route add default via ${BRIDGE_IP}`);
    void this.#keepRunning();
  }

  setToken(token: string): void {
    const path = join(this.#home, 'account/token');
    writeFileSync(`${path}.new`, token);
    renameSync(`${path}.new`, path);
  }

  /** Starts Node.js beside the process of the container, as `kubectl exec` does. */
  exec(args: readonly string[], env: NodeJS.ProcessEnv = {}): AppProcess {
    const { program } = this.#options;
    const script = `mount --bind "$HOME/resolv.conf" /etc/resolv.conf
      mount -t tmpfs none /var/run
      mkdir -p ${ACCOUNT_FOLDER}
      mount --bind "$HOME/account" ${ACCOUNT_FOLDER}
      echo ${this.name} > /proc/sys/kernel/hostname
      exec "$@"`;
    const isolated = ['unshare', '--mount', '--uts', 'sh', '-ec', script, 'sh'];
    const platform = { KUBERNETES_SERVICE_HOST: API_IP, KUBERNETES_SERVICE_PORT: '443' };
    return this.#network.start([...isolated, process.execPath, ...args], {
      cwd: program.cwd,
      env: { ...ownHomeEnv(this.#home), HOSTNAME: this.name, ...platform, ...program.env, ...env },
    });
  }

  /** Does nothing while the container waits for its restart. */
  signal(signal: NodeJS.Signals): void {
    const child = this.#process?.child;
    if (child?.exitCode !== null || child.signalCode !== null) return;
    this.#options.history.signal(this.pid, signal);
  }

  /** Drops all packets from these addresses, and no others. `API_IP` cuts off the API server. */
  async dropFrom(ips: readonly string[]): Promise<void> {
    const rules = ips.map((ip) => `ip saddr ${ip} drop`);
    // The kubelet can remove the pod at any time.
    await this.#network.filter(rules, 'input priority 0').catch((error: unknown) => {
      if (!this.#isStopped) throw error;
    });
  }

  /** Drops all packets in both directions. The process sees no error, and keeps its address. */
  async disconnect(): Promise<void> {
    await this.#hostNetwork?.sh(`ip link set to${this.#options.number} nomaster`);
  }

  /** Sends SIGTERM, and SIGKILL after `graceMs`. Then removes the network. */
  async stop(graceMs = 0): Promise<void> {
    this.#isStopped = true;
    this.signal(graceMs > 0 ? 'SIGTERM' : 'SIGKILL');
    const timer = setTimeout(() => this.signal('SIGKILL'), graceMs || 1000);
    await this.#process?.ended();
    clearTimeout(timer);
    await this.#network.close();
  }

  async #keepRunning(): Promise<void> {
    const { history, program } = this.#options;
    while (!this.#isStopped) {
      this.#process = this.exec(program.args, history.env);
      history.note(`starts in ${this.name} at ${this.ip}`, this.pid);
      await this.#process.ended();
      await sleep(RESTART_MS);
    }
  }
}

const ACCOUNT_FOLDER = '/var/run/secrets/kubernetes.io/serviceaccount';
const RESTART_MS = 1000;
