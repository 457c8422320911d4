/** Four socket.io servers, each in its own process and with one client in this process. */
import { io } from 'socket.io-client';
import { quantile, sorted } from '../../src/entries/lab.ts';
import { pause } from '../support/live-agents.ts';
import { count, seconds, type BenchOptions, type Measurement } from '../support/measurement.ts';
import { ServerProcesses } from './server-processes.ts';

type ConnectedServer = Awaited<ReturnType<typeof startConnected>>;

export async function* socketIo({ quick }: BenchOptions): AsyncIterable<Measurement> {
  yield* await withServers('hearsay', (servers) => broadcasts(servers, quick ? 800 : 8000));
  // Two clusters run at once, because starting the processes takes most of the time.
  const halves = [1, 2].map(() => recoveries('hearsay', 'SIGKILL', quick ? 5 : 50));
  const kills = sorted((await Promise.all(halves)).flat());
  const [medianMs, p95Ms] = [quantile(kills, 0.5), quantile(kills, 0.95)];
  yield {
    what: 'SIGKILL: until `fetchSockets` works on all other servers, median and p95',
    on: `${SERVERS} processes, ${kills.length} runs in two clusters at once`,
    measured: `${seconds(medianMs)}, ${seconds(p95Ms)}`,
    target: '≤ 2 s, ≤ 3.5 s',
    met: medianMs <= 2000 && p95Ms <= 3500,
  };
  const comparisons = [
    ['heartbeats', 'SIGKILL', 'SIGKILL, base class with heartbeats alone'],
    ['hearsay', 'SIGSTOP', 'SIGSTOP, which is silent like a power failure'],
  ] as const;
  const measuring = comparisons.map(async ([adapter, signal, what]) => {
    const times = await recoveries(adapter, signal, quick ? 1 : 3);
    return {
      what: `${what}: the same time, each run`,
      on: `${SERVERS} processes`,
      measured: times.map((ms) => seconds(ms, 1)).join(', '),
      target: '–',
    };
  });
  yield* await Promise.all(measuring);
}

async function broadcasts(servers: ConnectedServer[], total: number): Promise<Measurement[]> {
  const latenciesMs: number[] = [];
  let inOrder = 0;
  for (const { socket } of servers.slice(1)) {
    let next = 0;
    socket.on('news', (index: number, sentMs: number) => {
      latenciesMs.push(performance.now() - sentMs);
      if (index === next++) inOrder++;
    });
  }
  for (let index = 0; index < total; index++) {
    servers[0]!.socket.emit('broadcast', index, performance.now(), 'x'.repeat(200));
    await pause(5);
  }
  await pause(1000);
  // New processes compile their code while they serve.
  const split = latenciesMs.length / 4;
  const parts = {
    'first quarter, in new processes': sorted(latenciesMs.slice(0, split)),
    'the rest': sorted(latenciesMs.slice(split)),
  };
  const expected = total * (SERVERS - 1);
  const on = `${SERVERS} processes, ${count(total)} broadcasts of 200 B, 5 ms apart, encrypted`;
  return [
    ...Object.entries(parts).map(([part, times]) => ({
      what: `from a client to the clients of the other servers, p50 and p99: ${part}`,
      on,
      measured: [0.5, 0.99].map((q) => `${quantile(times, q).toFixed(1)} ms`).join(', '),
      target: 'p99 < 10 ms',
      met: quantile(times, 0.99) < 10,
    })),
    {
      what: 'delivered once and in order',
      on,
      measured: `${count(inOrder)} of ${count(expected)}`,
      target: 'all',
      met: inOrder === expected && latenciesMs.length === expected,
    },
  ];
}

/** Returns times in ms. A new server replaces the victim of each run. */
function recoveries(adapter: string, signal: NodeJS.Signals, runs: number) {
  return withServers(adapter, async (servers, processes) => {
    const timesMs: number[] = [];
    while (timesMs.length < runs) {
      const { app } = servers.pop()!;
      const begunMs = performance.now();
      app.child.kill(signal);
      await untilAllCounted(servers);
      timesMs.push(performance.now() - begunMs);
      await app.kill();
      servers.push(await startConnected(processes));
      await untilAllCounted(servers);
    }
    return timesMs;
  });
}

async function withServers<T>(
  adapter: string,
  run: (servers: ConnectedServer[], processes: ServerProcesses) => Promise<T>,
): Promise<T> {
  const processes = new ServerProcesses('socket-io-server.js', adapter);
  try {
    const servers: ConnectedServer[] = [];
    while (servers.length < SERVERS) servers.push(await startConnected(processes));
    await untilAllCounted(servers);
    return await run(servers, processes);
  } finally {
    await processes.killAll();
  }
}

async function startConnected(processes: ServerProcesses) {
  const { app, url } = await processes.start();
  return {
    app,
    socket: io(url, { transports: ['websocket'], forceNew: true, reconnection: false }),
  };
}

/** Resolves when `fetchSockets` of each server has returned one socket for each server. */
async function untilAllCounted(servers: readonly ConnectedServer[]): Promise<void> {
  const deadlineMs = performance.now() + 60_000;
  const counting = servers.map(async ({ socket }) => {
    while ((await socket.timeout(60_000).emitWithAck('count')) !== servers.length) {
      if (performance.now() > deadlineMs) throw new Error('fetchSockets has failed for a minute');
      await pause(10);
    }
  });
  await Promise.all(counting);
}

const SERVERS = 4;
