/**
 * The program in each process of the demo: an agent with a value, a cache, a service and a lock.
 * It reads commands from stdin, and prints what it knows as lines of JSON.
 */
import { once } from 'node:events';
import { createServer, get } from 'node:http';
import type { AddressInfo } from 'node:net';
import { createInterface } from 'node:readline';
import { setTimeout as wait } from 'node:timers/promises';
import { Agent } from '../../agent/agent.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { JoinClusterOptions } from '../../cluster/options/join-cluster-options.ts';
import { SILENT } from '../../core/logger.ts';
import type { Cache } from '../../features/cache/api/cache.ts';
import { discover } from '../../live/discovery/discover.ts';
import { KEY, LOCK, SERVICE, VALUE } from './demo-messages.ts';
import type { ApplicationCommand, ApplicationFacts, ApplicationOptions } from './demo-messages.ts';

/** Runs until the node leaves or stdin ends. */
export async function runApplication(given: ApplicationOptions): Promise<never> {
  const { bind, folder, name, socket, tags } = given;
  // No variable of the user counts, so the demo never joins a real application.
  const variables = { HEARSAY_HOME: folder, HEARSAY_APART: '1' };
  const wanted = { oneMachine: true, cluster: 'demo', bind, tags, logger: SILENT };
  const discovery = discover(wanted, { variables });
  const options = { ...(discovery.options as JoinClusterOptions), name, socket };
  const agent = await Agent.start(options, discovery);
  const commands = await startFeatures(agent.cluster, given.serves);
  writeLine(agent.info());
  createInterface(process.stdin)
    .on('line', (line) => void commands[line as ApplicationCommand]())
    .on('close', () => process.exit());
  await agent.ended();
  process.exit();
}

async function startFeatures(
  cluster: Cluster,
  serves: boolean,
): Promise<Record<ApplicationCommand, () => unknown>> {
  const prices = serves ? cluster.cache('prices') : undefined;
  const breakServer = serves ? await offerServer(cluster) : undefined;
  cluster.state.set('pid', process.pid);
  const load = async (): Promise<number> => {
    report({ hasLoaded: true });
    return wait(LOAD_MS, 42);
  };
  return {
    watch: () => Promise.all([watchValue(cluster), watchService(cluster)]),
    write: () => cluster.map.set(KEY, VALUE),
    publish: () => cluster.topic('deploys').publish(VALUE, { trace: true }),
    clear: () => prices && clearEverywhere(prices),
    read: () => prices?.getOrLoad('tea', load).then(() => report({ hasRead: true })),
    break: () => breakServer?.(),
    lock: () =>
      serves &&
      cluster.singleton(LOCK, {
        start: () => report({ holdsLock: true }),
        stop: () => report({ holdsLock: false }),
      }),
  };
}

/** Offers a web server as a service. Returns a function that makes the server answer with 503. */
async function offerServer(cluster: Cluster): Promise<() => void> {
  let status = 200;
  const server = createServer((_request, response) => response.writeHead(status).end());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { address: host, port } = server.address() as AddressInfo;
  const check = () =>
    once(
      get({ host, port, agent: false }, (response) => response.resume()),
      'response',
    );
  cluster.services.offer(SERVICE, { port, check, intervalMs: CHECK_MS, timeoutMs: CHECK_MS_MAX });
  return () => void (status = 503);
}

/** Retries until all members confirm, but gives up on one that a viewer has paused. */
async function clearEverywhere(cache: Cache): Promise<void> {
  for (let tries = 0; tries < CLEAR_TRIES_MAX; tries++) {
    if ((await cache.clear()).unconfirmed.length === 0) break;
    await wait(CLEAR_RETRY_MS);
  }
  report({ hasCleared: true });
}

async function watchValue({ map }: Cluster): Promise<void> {
  for await (const _ of map.watch(KEY, { present: true })) report({ hasValue: map.has(KEY) });
}

async function watchService({ services }: Cluster): Promise<void> {
  for await (const list of services.watch(SERVICE))
    report({ healthy: list.map(({ member }) => member) });
}

const report: (change: ApplicationFacts) => void = writeLine;

function writeLine(value: object): void {
  process.stdout.write(`${JSON.stringify(value)}\n`);
}

/** The time of a slow database query, so that the reads of all nodes overlap. */
const LOAD_MS = 100;
/** Together five seconds: several times what a first connection takes on a busy machine. */
const CLEAR_TRIES_MAX = 50;
const CLEAR_RETRY_MS = 100;
/** Short, so that a viewer need not wait for the failure. */
const CHECK_MS = 500;
/** Long, so that a busy machine fails no check. */
const CHECK_MS_MAX = 30_000;
