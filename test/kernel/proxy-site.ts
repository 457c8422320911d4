/**
 * The site of a load balancer recipe, built from the blocks of its page: Python servers with their
 * agents on hosts 1 to 3, and the proxy with its agent and a client on host 4.
 */
import { randomBytes } from 'node:crypto';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { AppProcess } from '../support/app-process.ts';
import { ipOf, type RoutedHosts } from './routed-hosts.ts';

export const BALANCER = 4;

/** Returns the first code block of a recipe that contains `text`. */
export function blockOf(recipe: string, text: string): string {
  const page = readFileSync(`docs/recipes/${recipe}.md`, 'utf8');
  return page.match(/(?<=```\w+\n).*?(?=```)/gs)!.find((block) => block.includes(text))!;
}

export abstract class ProxySite {
  protected readonly agents = new Map<number, AppProcess>();
  protected readonly servers = new Map<number, AppProcess>();
  readonly #network: RoutedHosts;
  readonly #folder = mkdtempSync(join(tmpdir(), 'hearsay-test-'));
  readonly #processes: AppProcess[] = [];
  readonly #agentFlags: string;
  #client: AppProcess | undefined;

  /** @param agentFlags added to the commands of the recipe */
  constructor(network: RoutedHosts, agentFlags = '') {
    this.#network = network;
    this.#agentFlags = agentFlags;
    const secret = randomBytes(32).toString('base64');
    for (let host = 1; host <= BALANCER; host++) {
      mkdirSync(this.path(host));
      writeFileSync(this.path(host, 'cluster.key'), secret, { mode: 0o600 });
      this.writeScript(host, 'hearsay', `exec '${process.execPath}' '${PROGRAM}' "$@"`);
    }
  }

  /** Resolves with the hosts that the proxy uses, in ascending order. */
  abstract upstream(): Promise<number[]>;
  /** Starts a server and its agent. */
  abstract addServer(host: number): Promise<void>;
  abstract startServer(host: number): Promise<void>;
  abstract setOffered(host: number, isOffered: boolean): Promise<void>;
  abstract startBalancerAgent(): Promise<void>;
  protected abstract startProxy(): Promise<void>;

  /** For each request so far, the host that answered, or 0 if it failed. */
  get answers(): number[] {
    return this.#client?.lines.map(Number) ?? [];
  }

  /** Resolves when two servers get steady requests. */
  async start(): Promise<void> {
    await Promise.all([this.addServer(1), this.addServer(2), this.startProxy()]);
    await this.#network.host(BALANCER).sh('until ss -Hltn | grep -q :8080; do sleep 0.05; done');
    await this.startBalancerAgent();
    await this.untilServing([1, 2]);
    this.#client = this.run(BALANCER, ['python3', '-uc', CLIENT]);
    await this.untilServing([1, 2]);
  }

  /** Its agent keeps running. */
  async killServer(host: number): Promise<void> {
    await this.servers.get(host)!.kill();
  }

  async stopBalancerAgent(): Promise<void> {
    await this.agents.get(BALANCER)!.kill('SIGTERM');
  }

  /** Drops the gossip of the balancer's agent, while the proxy still reaches the servers. */
  async setCutOff(isCutOff: boolean): Promise<void> {
    const rules = ['saddr', 'daddr'].flatMap((end) =>
      ['sport', 'dport'].map((port) => `ip ${end} ${ipOf(BALANCER)} th ${port} 7946 drop`),
    );
    await this.#network.router.filter(isCutOff ? rules : []);
  }

  /** Resolves with the number of members that the balancer's agent lists as live. */
  async liveMembers(): Promise<number> {
    const command = this.run(BALANCER, ['sh', '-c', 'hearsay members --json 2>/dev/null']);
    await command.ended();
    return (JSON.parse(command.lines.join('')) as unknown[]).length;
  }

  /** Resolves when the proxy lists exactly these hosts, and all of them and no others answer. */
  async untilServing(hosts: readonly number[]): Promise<void> {
    const from = this.answers.length;
    const isExact = (some: number[]): boolean =>
      [...new Set(some)].sort((a, b) => a - b).join() === hosts.join();
    const deadline = performance.now() + WAIT_MS_MAX;
    for (;;) {
      const upstream = await this.upstream();
      const latest = this.answers.slice(from).slice(-2 * hosts.length);
      if (isExact(upstream) && (this.#client === undefined || isExact(latest))) return;
      if (performance.now() > deadline)
        throw new Error(`the proxy lists [${upstream.join()}], not [${hosts.join()}]`);
      await sleep(20);
    }
  }

  async close(): Promise<void> {
    // nginx stops its workers only after a signal that it can handle.
    await Promise.all(this.#processes.map(async (each) => each.kill('SIGTERM')));
    rmSync(this.#folder, { recursive: true });
  }

  protected async startAgent(host: number, command: string): Promise<void> {
    const agent = this.run(host, ['sh', '-c', `exec ${command.trim()} ${this.#agentFlags}`]);
    this.agents.set(host, agent);
    await agent.line(/ is up at /);
  }

  protected run(host: number, command: readonly string[]): AppProcess {
    const cwd = this.path(host);
    const env = {
      PATH: `${cwd}:${process.env['PATH']}`,
      HEARSAY_NAME: `n${host}`,
      HEARSAY_SOCKET: join(cwd, 'agent.sock'),
      // The lab has no name server or HTTP proxy, so Python must not wait for one.
      RES_OPTIONS: 'attempts:0',
      no_proxy: '*',
    };
    this.#processes.push(this.#network.host(host).start(command, { cwd, env }));
    return this.#processes.at(-1)!;
  }

  protected writeScript(host: number, name: string, text: string): void {
    writeFileSync(this.path(host, name), `#!/bin/sh\n${text}`, { mode: 0o755 });
  }

  protected path(host: number, file = ''): string {
    return join(this.#folder, `${host}`, file);
  }
}

const PROGRAM = resolve('dist/cli/main.js');
/** Far above what a busy machine needs. */
const WAIT_MS_MAX = 60_000;

/** Sends about 50 requests a second, each on a new connection, and never retries. */
const CLIENT = `
import http.client, re, time
while True:
    time.sleep(0.02)
    try:
        connection = http.client.HTTPConnection('127.0.0.1', 8080, timeout=5)
        connection.request('GET', '/')
        print(int(re.match(rb'hello from n(\\d)', connection.getresponse().read())[1]))
    except Exception:
        print(0)`;
