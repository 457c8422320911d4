/** Runs one load of `events.ts` on one build, with all members in this process. */
import { randomBytes } from 'node:crypto';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { SILENT } from '../../src/core/logger.ts';
import type * as Library from '../../src/entries/hearsay.ts';
import { until } from '../../test/systems/live/program-process.ts';

export type LoadName = keyof typeof LOADS;
type Cluster = Library.Cluster;

const LOADS = { massStart, steadyEvents };
const EVENTS = 400;
const EVENT_INTERVAL_MS = 20;
/** Gossip about the joins continues after the member lists are complete. */
const AFTERMATH_MS = 5000;
const LIMIT_S = 180;

const [folder = '', load, size] = process.argv.slice(2);
const { joinCluster } = createRequire(join(folder, 'package.json'))('hearsay') as typeof Library;
const secret = randomBytes(32).toString('base64');
let received = 0;

setTimeout(() => {
  throw new Error(`${load} with ${size} members did not finish within ${LIMIT_S} s`);
}, 1000 * LIMIT_S);
const figure = await LOADS[load as LoadName](await startListeners(Number(size)));
process.stdout.write(JSON.stringify(figure), () => process.exit());

/** Returns the kilobytes sent per member. */
async function massStart(members: readonly Cluster[]): Promise<number> {
  await sleep(AFTERMATH_MS);
  const bytes = members
    .map((member) => member.counters().host!)
    .reduce((sum, host) => sum + host.packetBytesOut + host.streamBytesOut, 0);
  return bytes / members.length / 1000;
}

/** Returns the messages of all kinds per event and receiver, after a warm-up. */
async function steadyEvents(members: readonly Cluster[]): Promise<number> {
  await publish(members);
  const before = messagesSent(members);
  await publish(members);
  return (messagesSent(members) - before) / EVENTS / (members.length - 1);
}

async function startListeners(count: number): Promise<Cluster[]> {
  const seed = await startListener(0, []);
  const others = Array.from({ length: count - 1 }, (_, i) =>
    startListener(i + 1, [seed.self.address]),
  );
  const members = [seed, ...(await Promise.all(others))];
  await until(
    'complete lists',
    () => members.every((member) => member.members.size === count),
    LIMIT_S,
  );
  return members;
}

async function startListener(index: number, seeds: string[]): Promise<Cluster> {
  const options = { bind: '127.0.0.1:0', secret, retry: true, logger: SILENT };
  const member = await joinCluster({ ...options, name: `web-${index}`, seeds });
  member.topic('news').on(() => void received++);
  return member;
}

/** Publishes from each member in turn, and waits until everyone has every event. */
async function publish(members: readonly Cluster[]): Promise<void> {
  const startMs = performance.now();
  const expected = received + EVENTS * members.length;
  for (let index = 0; index < EVENTS; index++) {
    await sleep(Math.max(0, startMs + index * EVENT_INTERVAL_MS - performance.now()));
    await members[index % members.length]!.topic('news').publish({ index });
  }
  await until('all events', () => received >= expected, LIMIT_S);
}

function messagesSent(members: readonly Cluster[]): number {
  return members
    .flatMap((member) => Object.values(member.counters().host!.messagesOut))
    .reduce((sum, { packets, streamed }) => sum + packets + streamed, 0);
}
