/** Three processes of `examples/nest` through a pause, kill -9 and a rolling deploy. */
import { setTimeout as sleep } from 'node:timers/promises';
import { io } from 'socket.io-client';
import type { AppProcess } from '../support/app-process.ts';
import { monotonicMs, type Entry, type History } from './history.ts';
import { Machine } from './machine.ts';

export interface NestReport {
  readonly entries: readonly Entry[];
  readonly logins: readonly Login[];
  readonly errors: readonly string[];
}

export interface Login {
  readonly user: string;
  readonly sentMs: number;
  readonly answeredMs: number;
  /** 0 if the connection broke. */
  readonly status: number;
}

type Server = { readonly app: AppProcess; readonly url: string };

export async function nestDeploys(folder: string, rounds: number): Promise<NestReport> {
  const machine = new Machine();
  const { history } = machine;
  const apps: AppProcess[] = [];
  /** The processes that get requests, oldest first. */
  const servers: Server[] = [];
  const start = async (): Promise<void> => {
    const app = machine.start(['main.js'], { PORT: '0' }, folder);
    apps.push(app);
    await app.line(/successfully started/);
    const isOwn = ({ pid }: Entry) => pid === app.child.pid;
    const { text } = await history.until('a server', () => history.matching(/^serves/).find(isOwn));
    servers.push({ app, url: text.split(' ')[1]! });
  };
  const end = async (index: number, signal: NodeJS.Signals): Promise<void> => {
    const { app } = servers.splice(index, 1)[0]!;
    history.signal(app.child.pid!, signal);
    await app.ended();
  };
  const stopLogins = keepLoggingIn(servers);
  try {
    await Promise.all([start(), start(), start()]);
    for (let round = 0; round < rounds; round++) {
      await seeOneSite(history, servers);
      const paused = await history.next(/^runs/);
      history.signal(paused.pid, 'SIGSTOP');
      await sleep(PAUSE_MS);
      history.signal(paused.pid, 'SIGCONT');
      const { pid } = await history.next(/^runs/, monotonicMs() + 500);
      await end(
        servers.findIndex(({ app }) => app.child.pid === pid),
        'SIGKILL',
      );
      await start();
      for (let i = 0; i < 3; i++) {
        await start();
        await end(0, 'SIGTERM');
      }
    }
    await seeOneSite(history, servers);
    const errors = apps.flatMap(({ lines }) => lines.filter((line) => line.includes('ERROR')));
    return { logins: await stopLogins(), entries: [...history.entries], errors };
  } finally {
    await stopLogins();
    await machine.close();
  }
}

/**
 * Returns the user of each login that was admitted beyond the limit.
 *
 * @param lostMs logins that were admitted within this time before a kill -9 do not count
 */
export function extraLogins({ entries, logins }: NestReport, lostMs?: number): string[] {
  const kills = entries.filter(({ text }) => text === 'gets SIGKILL');
  const mayBeLost = ({ sentMs, answeredMs }: Login): boolean =>
    lostMs !== undefined && kills.some(({ atMs }) => sentMs <= atMs && answeredMs >= atMs - lostMs);
  const counts = new Map<string, number>();
  return logins
    .filter((login) => login.status === 201 && !mayBeLost(login))
    .map(({ user }) => user)
    .filter((user) => counts.set(user, (counts.get(user) ?? 0) + 1).get(user)! > LIMIT);
}

/** New users arrive all the time, and old ones return. Each asks all processes at once. */
function keepLoggingIn(servers: readonly Server[]): () => Promise<Login[]> {
  const logins: Promise<Login>[] = [];
  const login = async (url: string, user: string): Promise<Login> => {
    const sentMs = monotonicMs();
    const request = { method: 'POST', headers: { connection: 'close' } };
    const response = await fetch(`${url}/login/${user}`, request).catch(() => undefined);
    return { user, sentMs, answeredMs: monotonicMs(), status: response?.status ?? 0 };
  };
  let step = 0;
  const timer = setInterval(() => {
    const newest = Math.floor(step++ / 3);
    for (const user of [newest, Math.floor(Math.random() * newest)])
      for (const { url } of servers) logins.push(login(url, `user-${user}`));
  }, LOGIN_PAUSE_MS);
  return async () => {
    clearInterval(timer);
    return Promise.all(logins);
  };
}

/** Resolves when one run of the job has reached a client of each, and all serve one cached page. */
async function seeOneSite(history: History, servers: readonly Server[]): Promise<void> {
  const receivers = new Map<string, number>();
  const count = (time: string) => receivers.set(time, (receivers.get(time) ?? 0) + 1);
  const sockets = servers.map(({ url }) =>
    io(url, { transports: ['websocket'] }).on('tick', count),
  );
  try {
    await history.until('a tick for all', () => [...receivers.values()].includes(servers.length));
  } finally {
    for (const socket of sockets) socket.close();
  }
  await history.until('one cached page', async () => {
    const pages = new Set<string>();
    for (const { url } of servers) pages.add(await (await fetch(`${url}/news`)).text());
    return pages.size === 1 && [...pages][0]!.includes('writtenBy');
  });
}

/** That of the example. */
const LIMIT = 5;
/** Makes a timer of the job late, and is too short for a verdict on the process. */
const PAUSE_MS = 1600;
/** 100 requests a second, which leaves the CPU to the processes that start. */
const LOGIN_PAUSE_MS = 60;
