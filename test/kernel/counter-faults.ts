/** What happens to the servers of `Counters`. Each fault ends with all of them running. */
import { setTimeout as sleep } from 'node:timers/promises';
import { monotonicMs } from '../recipes/history.ts';
import type { Container, Verdict } from './container-network.ts';
import type { Counters } from './counters.ts';

/** Longer than a lease. */
const PAUSE_MS = 13_000;
/** Outlasts an election, the last holder's lease, and the next holder's wait for the map. */
const OUTAGE_MS = 25_000;
/** Between two starts. */
const STAGGER_MS = 2000;

type Apply = (counters: Counters, leaderFirst: Container[]) => Promise<void>;

export const FAULTS = {
  'restart one at a time, the leader first': async (counters, servers) => {
    for (const server of servers) {
      await restart(counters, [server], 'SIGTERM');
      await counters.untilAllCount();
    }
  },
  'kill the leader': async (counters, servers) => restart(counters, servers.slice(0, 1), 'SIGKILL'),
  'kill the leader and two others': async (counters, servers) =>
    restart(counters, servers.slice(0, 3), 'SIGKILL'),
  'kill all': async (counters, servers) => restart(counters, servers, 'SIGKILL'),
  'kill all, and start the leader last': async (counters, servers) => {
    await counters.stop(servers, 'SIGKILL');
    await stagger(counters, servers.toReversed());
  },
  'kill all, and start the leader first without its disk': async (counters, servers) => {
    await counters.stop(servers, 'SIGKILL');
    counters.deleteDisk(servers[0]!);
    await stagger(counters, servers);
  },
  'kill two, later the rest, and start the outdated two first': async (counters, servers) => {
    const [early, late] = [servers.slice(0, 2), servers.slice(2)];
    await counters.stop(early, 'SIGKILL');
    // The rest may be unable to count, because a young cluster has fewer than five voters.
    await sleep(OUTAGE_MS);
    await counters.stop(late, 'SIGKILL');
    counters.start(early);
    await sleep(OUTAGE_MS);
    await stagger(counters, late);
  },
  'pause the leader': async (counters, servers) => {
    counters.signal(servers.slice(0, 1), 'SIGSTOP');
    await sleep(PAUSE_MS);
    counters.signal(servers, 'SIGCONT');
  },
  'pause a holder between its read and its write': async (counters, servers) => {
    const fromMs = monotonicMs();
    counters.signal(servers.slice(-1), 'SIGUSR2');
    await counters.history.next(/^gets SIGSTOP/, fromMs);
    await sleep(PAUSE_MS);
    counters.signal(servers, 'SIGCONT');
  },
  'drop: cut off the leader': partition(1, 'drop'),
  'drop: cut off the leader and another': partition(2, 'drop'),
  'reject: cut off the leader': partition(1, 'reject'),
  'reject: cut off the leader and two others': partition(3, 'reject'),
  'drop: cut off the leader, also from Postgres': outage(1, 'drop'),
  'drop: cut off the leader and two others, also from Postgres': outage(3, 'drop'),
  'reject: cut off the leader and another, also from Postgres': outage(2, 'reject'),
} satisfies Record<string, Apply>;

export type Fault = keyof typeof FAULTS;

/** Resolves when the fault is over, and each process counts again. */
export async function inject(counters: Counters, fault: Fault): Promise<void> {
  counters.history.note(`fault: ${fault}`);
  await FAULTS[fault](counters, counters.leaderFirst);
  await counters.untilAllCount();
}

async function restart(
  counters: Counters,
  servers: readonly Container[],
  signal: 'SIGTERM' | 'SIGKILL',
): Promise<void> {
  await counters.stop(servers, signal);
  counters.start(servers);
}

async function stagger(counters: Counters, servers: readonly Container[]): Promise<void> {
  for (const server of servers) {
    counters.start([server]);
    await sleep(STAGGER_MS);
  }
}

/** @param size of the leader's side */
function partition(size: number, verdict: Verdict): Apply {
  return async (counters, servers) => {
    await counters.cut(servers.slice(0, size), verdict);
    await sleep(OUTAGE_MS);
    await counters.cut([], verdict);
  };
}

/** A partition in which the leader's side also loses the referee. */
function outage(size: number, verdict: Verdict): Apply {
  return async (counters, servers) => {
    await Promise.all([
      counters.cutFromReferee(servers.slice(0, size), verdict),
      partition(size, verdict)(counters, servers),
    ]);
    await counters.cutFromReferee([], verdict);
  };
}
