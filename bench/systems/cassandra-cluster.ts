import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { startProcess, type RealProgram } from '../../test/systems/live/program-process.ts';
import { cassandraArguments, STORAGE_PORT } from './cassandra-options.ts';
import { printedLine } from './printed-line.ts';
import type { RealCluster, Sample } from './real-cluster.ts';
import { sentBytesPerSecond } from './sent-bytes.ts';

/** The first one is the seed, and observes the other. */
const IPS = ['127.0.0.11', '127.0.0.12'] as const;
/** Before that, the failure detector has seen too few intervals. */
const UPTIME_MS = 60_000;

/** Two nodes of Cassandra, from the jars in the folder `CASSANDRA_JARS`. */
export class CassandraCluster implements RealCluster {
  readonly version: string;
  readonly #jars = process.env['CASSANDRA_JARS'] ?? '';
  readonly #folder = mkdtempSync(join(tmpdir(), 'cassandra-'));
  readonly #seed: RealProgram;
  #other: RealProgram;
  #joinedMs = 0;

  private constructor() {
    if (this.#jars === '')
      throw new Error(
        'Cassandra: set CASSANDRA_JARS to a folder with org.apache.cassandra:cassandra-all 5 and ' +
          'its dependencies, as `mvn dependency:copy-dependencies` makes it',
      );
    const jar = readdirSync(this.#jars).find((name) => name.startsWith('cassandra-all-'))!;
    this.version = jar.slice('cassandra-all-'.length, -'.jar'.length);
    this.#seed = this.#startNode(IPS[0]);
    this.#other = this.#seed;
  }

  static async start(): Promise<CassandraCluster> {
    const cluster = new CassandraCluster();
    await printedLine(cluster.#seed.child, 'No gossip backlog');
    await cluster.join();
    return cluster;
  }

  async crash(): Promise<Sample> {
    await sleep(this.#joinedMs + UPTIME_MS - performance.now());
    const isDown = printedLine(this.#seed.child, `${IPS[1]}:${STORAGE_PORT} is now DOWN`);
    const startMs = performance.now();
    this.#other.child.kill('SIGKILL');
    await isDown;
    return { crash: performance.now() - startMs };
  }

  /** Starts the other node. Only the time since it gossips counts, not that of the Java machine. */
  async join(): Promise<Sample> {
    const isUp = printedLine(this.#seed.child, `${IPS[1]}:${STORAGE_PORT} is now UP`);
    this.#other = this.#startNode(IPS[1]);
    await printedLine(this.#other.child, 'gossip started');
    const startMs = performance.now();
    await isUp;
    this.#joinedMs = performance.now();
    return { join: this.#joinedMs - startMs };
  }

  async idle(): Promise<Sample> {
    await sleep(this.#joinedMs + UPTIME_MS - performance.now());
    return { idle: (await sentBytesPerSecond([STORAGE_PORT])) / IPS.length };
  }

  async stop(): Promise<void> {
    await Promise.all([this.#seed.kill(), this.#other.kill()]);
    rmSync(this.#folder, { recursive: true });
  }

  #startNode(ip: string): RealProgram {
    return startProcess('java', cassandraArguments(this.#jars, join(this.#folder, ip), ip, IPS[0]));
  }
}
