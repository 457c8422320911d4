/** Observers and members among real programs on loopback. */
import { setTimeout as sleep } from 'node:timers/promises';
import { joinSerf } from '../../src/systems/serf/live/join-serf.ts';
import { observeCluster } from '../../src/systems/observe/observe-cluster.ts';
import type { ObserveOptions } from '../../src/systems/observe/observe-options.ts';
import { median, sorted } from '../../src/entries/lab.ts';
import { startProcess, until, type RealProgram } from '../../test/systems/live/program-process.ts';
import type { BenchOptions, Measurement } from '../support/measurement.ts';
import { REDIS_PORT, RedisServers } from './redis-cluster.ts';

const AGENTS = 10;
const PORT = 23_000;
const CHURN_MINUTES = 10;
const READINGS = 20;

export async function* interop({ quick }: BenchOptions): AsyncIterable<Measurement> {
  const agents = Array.from({ length: AGENTS }, (_, i) => startAgent(i));
  const nodes = `127.0.0.1:${PORT}`;
  await until('all agents know each other', async () => (await listed(nodes)) === AGENTS);
  yield await firstList('Serf', { system: 'serf', nodes });
  const redis = await RedisServers.start();
  const redisNode = `127.0.0.1:${REDIS_PORT}`;
  yield await firstList('Redis Cluster', { system: 'redis-cluster', nodes: redisNode });
  await redis.stop();
  yield await churn(agents, quick ? 5 : CHURN_MINUTES);
  await Promise.all(agents.map(async (agent) => agent.kill()));
}

function startAgent(i: number): RealProgram {
  const own = [
    `-node=s${i}`,
    `-bind=127.0.0.1:${PORT + i}`,
    `-rpc-addr=127.0.0.1:${PORT + 100 + i}`,
  ];
  const join = [`-retry-join=127.0.0.1:${PORT + (i === 0 ? 1 : 0)}`, '-retry-interval=1s'];
  return startProcess('serf', ['agent', ...own, ...join, '-log-level=debug']);
}

async function listed(nodes: string): Promise<number> {
  try {
    const observer = await observeCluster({ system: 'serf', nodes });
    observer.close();
    return observer.members.length;
  } catch {
    return 0; // The agent starts.
  }
}

async function firstList(name: string, options: ObserveOptions): Promise<Measurement> {
  const times: number[] = [];
  let members = 0;
  for (let i = 0; i < READINGS; i++) {
    const startMs = performance.now();
    const observer = await observeCluster(options);
    times.push(performance.now() - startMs);
    members = observer.members.length;
    observer.close();
  }
  const middle = median(sorted(times));
  return {
    what: `observer of ${name}: time until the complete list`,
    on: `${members} members on loopback, median of ${READINGS}`,
    measured: `${middle.toFixed(1)} ms`,
    target: '≤ 100 ms',
    met: middle <= 100,
  };
}

/** Kills, ends and starts agents, and counts those that suspect the Node.js process. */
async function churn(agents: RealProgram[], minutes: number): Promise<Measurement> {
  const bind = `127.0.0.1:${PORT + AGENTS}`;
  const node = await joinSerf({ name: 'hearsay', bind, seeds: `127.0.0.1:${PORT}` });
  const logs = new Set(agents);
  const endMs = performance.now() + minutes * 60_000;
  let changes = 0;
  while (performance.now() < endMs) {
    const i = 1 + Math.floor(Math.random() * (AGENTS - 1));
    await agents[i]!.kill(Math.random() < 0.5 ? 'SIGKILL' : 'SIGINT');
    await sleep(2000 + Math.random() * 10_000);
    agents[i] = startAgent(i);
    logs.add(agents[i]);
    await sleep(2000);
    changes += 2;
  }
  const text = [...logs].map((log) => log.output()).join('');
  const suspicionsOf = (name: string): number =>
    text.split(`Suspect ${name} has failed`).length - 1;
  await node.leave();
  return {
    what: 'member of a real Serf cluster, and an agent that runs as long: false suspicions',
    on: `${minutes} min, ${AGENTS} agents, ${changes} of them killed, left or started`,
    measured: `${suspicionsOf('hearsay')}, ${suspicionsOf('s0')}`,
    target: '0',
    met: suspicionsOf('hearsay') === 0,
  };
}
