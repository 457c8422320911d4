/** An application among the crowd. Arguments: its options as JSON, and what it does. */
import { joinCluster, type JoinClusterOptions } from '../../src/entries/hearsay.ts';

const cluster = await joinCluster(JSON.parse(process.argv[2]!) as JoinClusterOptions);
await cluster.synced;

const USES = {
  nothing() {},
  watch() {
    for (let i = 0; i < 10; i++) void watch();
    cluster.services.on('service-failed', () => {});
  },
  iterate: () => cluster.on('member-failed', () => [...cluster.members]),
  ring() {
    const ring = cluster.ring('rooms');
    cluster.on('member-failed', ({ member }) => ring.ownerOf(member.name));
  },
};
export type Use = keyof typeof USES;

async function watch(): Promise<void> {
  for await (const list of cluster.services.watch('web')) void list;
}

USES[process.argv[3] as Use]();
process.stdout.write('{}\n');
