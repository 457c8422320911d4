/**
 * The site of `docs/recipes/nginx.md`, built from the blocks of that page: Python servers with
 * their agents on hosts 1 to 3, and nginx with its agent and a client on host 4.
 */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { randomBytes } from 'node:crypto';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ControlClient } from '../../src/agent/control/control-client.ts';
import type { AppProcess } from '../support/app-process.ts';
import type { Namespace } from './namespace.ts';
import { ipOf, type RoutedHosts } from './routed-hosts.ts';

export const BALANCER = 4;

/** Returns the first code block of the recipe that contains `text`. */
export function recipeBlock(text: string): string {
  const page = readFileSync('docs/recipes/nginx.md', 'utf8');
  return page.match(/(?<=```\w+\n).*?(?=```)/gs)!.find((block) => block.includes(text))!;
}

/** Returns an `nginx.conf` with the recipe's site, which keeps all files in its own folder. */
export function nginxConfig(): string {
  const folders = ['client_body', 'fastcgi', 'proxy', 'scgi', 'uwsgi'];
  const paths = folders.map((name) => `${name}_temp_path ${name};`).join(' ');
  const site = recipeBlock('conf.d/web.conf');
  return `daemon off; pid nginx.pid; events {} http { access_log off; ${paths}\n${site} }`;
}

export class NginxSite {
  readonly #network: RoutedHosts;
  readonly #folder = mkdtempSync(join(tmpdir(), 'hearsay-test-'));
  readonly #processes: AppProcess[] = [];
  readonly #agents = new Map<number, AppProcess>();
  readonly #servers = new Map<number, AppProcess>();
  readonly #agentFlags: string;
  #client: AppProcess | undefined;

  /** @param agentFlags added to the commands of the recipe */
  constructor(network: RoutedHosts, agentFlags = '') {
    this.#network = network;
    this.#agentFlags = agentFlags;
    const secret = randomBytes(32).toString('base64');
    for (let host = 1; host <= BALANCER; host++) {
      mkdirSync(this.#path(host));
      writeFileSync(this.#path(host, 'cluster.key'), secret, { mode: 0o600 });
      this.#writeScript(host, 'hearsay', `exec '${process.execPath}' '${PROGRAM}' "$@"`);
    }
  }

  /** The hosts in nginx's list. */
  get upstream(): number[] {
    const lines = readFileSync(this.#path(BALANCER, 'upstream.conf'), 'utf8');
    return [...lines.matchAll(/^server 10\.0\.(\d)\.2:8000 /gm)].map(([, host]) => Number(host));
  }

  /** For each request so far, the host that answered, or 0 if it failed. */
  get answers(): number[] {
    return this.#client!.lines.map(Number);
  }

  /** How often nginx has been told to load a new list. */
  get reloads(): number {
    const log = this.#path(BALANCER, 'reloads');
    return existsSync(log) ? readFileSync(log).length : 0;
  }

  /** Resolves when two servers get steady requests. */
  async start(): Promise<void> {
    await Promise.all([this.addServer(1), this.addServer(2), this.#startNginx()]);
    await this.startBalancerAgent();
    await this.untilServing([1, 2], false);
    this.#client = this.#start(BALANCER, ['python3', '-uc', CLIENT]);
    await this.untilServing([1, 2]);
  }

  async addServer(host: number): Promise<void> {
    writeFileSync(this.#path(host, 'index.html'), `${host}`);
    writeFileSync(this.#path(host, 'web.yaml'), recipeBlock('# web.yaml'));
    await this.startServer(host);
    await this.#startAgent(host, '--config web.yaml');
  }

  /** Its agent keeps running. */
  async killServer(host: number): Promise<void> {
    await this.#servers.get(host)!.kill();
  }

  async startServer(host: number): Promise<void> {
    this.#servers.set(host, this.#start(host, ['python3', '-uc', SERVER]));
    await this.#servers.get(host)!.line(/^Serving/);
  }

  setOffered(host: number, isOffered: boolean): void {
    const config = isOffered ? recipeBlock('# web.yaml') : 'services: []';
    writeFileSync(this.#path(host, 'web.yaml'), config);
    this.#agents.get(host)!.child.kill('SIGHUP');
  }

  async startBalancerAgent(): Promise<void> {
    await this.#startAgent(BALANCER, '--on service-changed');
  }

  async stopBalancerAgent(): Promise<void> {
    await this.#agents.get(BALANCER)!.kill('SIGTERM');
  }

  /** Drops the gossip of the balancer's agent, while nginx still reaches the servers. */
  async setCutOff(isCutOff: boolean): Promise<void> {
    const rules = ['saddr', 'daddr'].flatMap((end) =>
      ['sport', 'dport'].map((port) => `ip ${end} ${ipOf(BALANCER)} th ${port} 7946 drop`),
    );
    await this.#network.router.filter(isCutOff ? rules : []);
  }

  /** Resolves with the number of members that the balancer's agent lists as live. */
  async liveMembers(): Promise<number> {
    return (await new ControlClient(this.#path(BALANCER, 'agent.sock')).info()).members;
  }

  /** Resolves when nginx lists exactly these hosts, and all of them and no others answer. */
  async untilServing(hosts: readonly number[], hasClient = true): Promise<void> {
    const from = hasClient ? this.answers.length : 0;
    const answering = (): number[] =>
      hasClient ? this.answers.slice(from).slice(-2 * hosts.length) : this.upstream;
    const isExact = (some: number[]): boolean =>
      [...new Set(some)].sort((a, b) => a - b).join() === hosts.join();
    const deadline = performance.now() + WAIT_MS_MAX;
    while (!(this.reloads > 0 && isExact(this.upstream) && isExact(answering()))) {
      if (performance.now() > deadline)
        throw new Error(`nginx lists [${this.upstream.join()}], not [${hosts.join()}]`);
      await sleep(20);
    }
  }

  async close(): Promise<void> {
    // nginx stops its workers only after a signal that it can handle.
    await Promise.all(this.#processes.map(async (each) => each.kill('SIGTERM')));
    rmSync(this.#folder, { recursive: true });
  }

  /** The balancer's folder stands in for `/etc/nginx`. */
  async #startNginx(): Promise<void> {
    writeFileSync(this.#path(BALANCER, 'nginx.conf'), nginxConfig());
    this.#writeScript(BALANCER, 'nginx', NGINX);
    const script = this.#path(BALANCER, 'update-upstream.sh');
    writeFileSync(script, recipeBlock('#!/bin/sh'), { mode: 0o755 });
    this.#start(BALANCER, ['sh', '-c', recipeBlock('# or `nginx').replace(/^nginx/m, 'exec $&')]);
    await this.#host(BALANCER).sh('until ss -Hltn | grep -q :8080; do sleep 0.05; done');
  }

  async #startAgent(host: number, flag: string): Promise<void> {
    const command = recipeBlock(`hearsay agent ${flag}`).trim();
    const agent = this.#start(host, ['sh', '-c', `exec ${command} ${this.#agentFlags}`]);
    this.#agents.set(host, agent);
    await agent.line(/ is up at /);
  }

  #start(host: number, command: readonly string[]): AppProcess {
    const cwd = this.#path(host);
    const env = {
      PATH: `${cwd}:${process.env['PATH']}`,
      HEARSAY_NAME: `n${host}`,
      HEARSAY_SOCKET: join(cwd, 'agent.sock'),
    };
    this.#processes.push(this.#host(host).start(command, { cwd, env }));
    return this.#processes.at(-1)!;
  }

  #host(host: number): Namespace {
    return this.#network.host(host);
  }

  #writeScript(host: number, name: string, text: string): void {
    writeFileSync(this.#path(host, name), `#!/bin/sh\n${text}`, { mode: 0o755 });
  }

  #path(host: number, file = ''): string {
    return join(this.#folder, `${host}`, file);
  }
}

const PROGRAM = resolve('dist/cli/main.js');
/** Far above what a busy machine needs. */
const WAIT_MS_MAX = 60_000;

/** The real nginx, with its files in the current folder. */
const NGINX = `PATH=\${PATH#*:}
test $# = 0 && exec nginx -e error.log -p "$PWD" -c nginx.conf
nginx -e error.log -p "$PWD" -c nginx.conf "$@" && printf . >>reloads`;

/** Like `python3 -m http.server`, which would wait for DNS to find its own name. */
const SERVER = `
import http.server, socketserver
socketserver.TCPServer.allow_reuse_address = True
server = socketserver.ThreadingTCPServer(('', 8000), http.server.SimpleHTTPRequestHandler)
print('Serving')
server.serve_forever()`;

/** Sends about 50 requests a second, each on a new connection, and never retries. */
const CLIENT = `
import http.client, time
while True:
    time.sleep(0.02)
    try:
        connection = http.client.HTTPConnection('127.0.0.1', 8080, timeout=5)
        connection.request('GET', '/')
        print(int(connection.getresponse().read()))
    except Exception:
        print(0)`;
