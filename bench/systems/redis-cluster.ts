import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { encodeCommands, readReply } from '../../src/systems/redis-cluster/live/resp.ts';
import { TcpExchange } from '../../src/systems/observe/tcp-exchange.ts';
import { startProcess, until, type RealProgram } from '../../test/systems/live/program-process.ts';
import { programVersion, type RealCluster, type Sample } from './real-cluster.ts';
import { sentBytesPerSecond } from './sent-bytes.ts';

const NODES = 6;
const NODE_TIMEOUT_MS = 3000;
/** The cluster bus is 10,000 ports above. */
export const REDIS_PORT = 21_500;

interface Server {
  readonly program: RealProgram;
  readonly client: TcpExchange;
}

/** One line of `CLUSTER NODES`. */
interface ListedNode {
  readonly id: string;
  readonly port: number;
  readonly flags: readonly string[];
  readonly hasSlots: boolean;
}

/** Three masters and a replica of each. */
export class RedisServers implements RealCluster {
  readonly version = programVersion('redis-server', ['--version'], /v=(\S+)/);
  readonly #folder = mkdtempSync(join(tmpdir(), 'redis-'));
  readonly #servers = new Map<number, Server>();

  static async start(): Promise<RedisServers> {
    const cluster = new RedisServers();
    const ports = Array.from({ length: NODES }, (_, i) => REDIS_PORT + i);
    for (const port of ports) await cluster.#startServer(port);
    const addresses = ports.map((port) => `127.0.0.1:${port}`);
    const options = ['--cluster-replicas', '1', '--cluster-yes'];
    startProcess('redis-cli', ['--cluster', 'create', ...addresses, ...options]);
    await cluster.#untilHealthy();
    return cluster;
  }

  /** Kills a master, and also measures the time until a replica has its slots. */
  async crash(): Promise<Sample> {
    const masters = (await this.#nodesAt(REDIS_PORT)).filter(({ hasSlots }) => hasSlots);
    const { port } = masters[Math.floor(Math.random() * masters.length)]!;
    const { program } = this.#servers.get(port)!;
    const startMs = performance.now();
    this.#servers.delete(port);
    program.child.kill('SIGKILL');
    await this.#untilAllList((nodes) =>
      nodes.some((node) => node.port === port && node.flags.includes('fail')),
    );
    const crash = performance.now() - startMs;
    await this.#untilAllList((nodes) =>
      nodes.every((node) => node.port !== port || !node.hasSlots),
    );
    const failover = performance.now() - startMs;
    await this.#startServer(port);
    await this.#untilHealthy();
    return { crash, failover };
  }

  /** A new node joins. Afterwards, the others forget it. */
  async join(): Promise<Sample> {
    const port = REDIS_PORT + NODES;
    await this.#startServer(port);
    const { program, client } = this.#servers.get(port)!;
    this.#servers.delete(port);
    const startMs = performance.now();
    await ask(client, `CLUSTER MEET 127.0.0.1 ${REDIS_PORT}`);
    await this.#untilAllList((nodes) =>
      nodes.some((node) => node.port === port && !node.flags.includes('handshake')),
    );
    const ms = performance.now() - startMs;
    const id = await ask(client, 'CLUSTER MYID');
    for (const server of this.#servers.values()) await ask(server.client, `CLUSTER FORGET ${id}`);
    await program.kill();
    rmSync(join(this.#folder, String(port)), { recursive: true });
    return { join: ms };
  }

  async idle(): Promise<Sample> {
    const busPorts = [...this.#servers.keys()].map((port) => port + 10_000);
    return { idle: (await sentBytesPerSecond(busPorts)) / NODES };
  }

  async stop(): Promise<void> {
    await Promise.all([...this.#servers.values()].map(async ({ program }) => program.kill()));
    rmSync(this.#folder, { recursive: true });
  }

  async #startServer(port: number): Promise<void> {
    const folder = join(this.#folder, String(port));
    mkdirSync(folder, { recursive: true });
    const options = `--port ${port} --bind 127.0.0.1 --dir ${folder} --repl-diskless-sync-delay 0`;
    const cluster = `--cluster-enabled yes --cluster-node-timeout ${NODE_TIMEOUT_MS}`;
    const program = startProcess('redis-server', `${options} ${cluster}`.split(' '));
    await until(`port ${port} is open`, () => program.output().includes('Ready to accept'));
    this.#servers.set(port, { program, client: await connectTo(port) });
  }

  async #nodesAt(port: number): Promise<ListedNode[]> {
    const answer = await ask(this.#servers.get(port)!.client, 'CLUSTER NODES');
    const lines = answer.split('\n').filter((line) => line.includes('@'));
    return lines.map((line) => {
      const [id = '', address = '', flags = '', , , , , , ...slots] = line.trim().split(' ');
      const nodePort = Number(/:(\d+)@/.exec(address)![1]);
      return { id, port: nodePort, flags: flags.split(','), hasSlots: slots.length > 0 };
    });
  }

  async #untilAllList(isListed: (nodes: readonly ListedNode[]) => boolean): Promise<void> {
    for (const port of this.#servers.keys()) {
      while (!isListed(await this.#nodesAt(port))) await sleep(5);
    }
  }

  /** Waits until all servers list each other, and each replica has the data of its master. */
  async #untilHealthy(): Promise<void> {
    await this.#untilAllList((nodes) => {
      const replicas = nodes.filter(({ flags }) => flags.includes('slave'));
      const isFailed = nodes.some(({ flags }) => flags.some((flag) => flag.startsWith('fail')));
      return nodes.length === NODES && replicas.length === NODES / 2 && !isFailed;
    });
    for (const { client } of this.#servers.values())
      while (/role:slave[^]*master_link_status:down/.test(await ask(client, 'INFO replication')))
        await sleep(100);
  }
}

/** The connection stays open as long as the server runs. */
async function connectTo(port: number): Promise<TcpExchange> {
  return TcpExchange.open({ host: '127.0.0.1', port }, 86_400_000);
}

async function ask(client: TcpExchange, command: string): Promise<string> {
  client.write(encodeCommands([command.split(' ')]));
  return (await readReply(client))!.text;
}
