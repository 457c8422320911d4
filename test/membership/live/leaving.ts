/** Three members on loopback, and short programs that join, write and leave. */
import { setTimeout as sleep } from 'node:timers/promises';
import { joinCluster, type Cluster } from '../../../src/entries/hearsay.ts';

const BIND = { bind: '127.0.0.1:0' };

export interface Member {
  readonly cluster: Cluster;
  /** Values of all events on the topic `news`. */
  readonly events: unknown[];
}

export async function startMembers(): Promise<Member[]> {
  const members: Member[] = [];
  for (const name of ['a', 'b', 'c']) {
    const seeds = members.map(({ cluster }) => cluster.self.address);
    const cluster = await joinCluster({ ...BIND, name, seeds });
    const events: unknown[] = [];
    cluster.topic('news').on((notice) => {
      events.push(notice.type === 'event' ? notice.value : notice.type);
    });
    members.push({ cluster, events });
  }
  return members;
}

/** Runs a program and leaves. Returns the result of `leave`. */
export async function runScript(
  name: string,
  [seed]: readonly Member[],
  write: (cluster: Cluster) => Promise<unknown>,
) {
  const seeds = [seed!.cluster.self.address];
  // A busy machine needs longer than the default.
  const cluster = await joinCluster({ ...BIND, name, seeds, leaveTimeoutMs: 60_000 });
  await write(cluster);
  return cluster.leave();
}

/** Polls, because events arrive from other members after their publisher has left. */
export async function until(holds: () => boolean): Promise<void> {
  const endMs = performance.now() + 30_000;
  while (!holds() && performance.now() < endMs) await sleep(20);
}
