/** A process for `coordination.ts`. It prints its address, and each change of its ring. */
import { joinCluster } from '../../src/entries/hearsay.ts';
import type { JoinClusterOptions, RunOnceOptions } from '../../src/entries/hearsay.ts';

const cluster = await joinCluster(JSON.parse(process.argv[2]!) as JoinClusterOptions);
const ring = cluster.ring('keys');
const print = (line: string): void => void process.stdout.write(`${line}\n`);
const printRing = (): void => print(`ring ${ring.members.length}`);

cluster
  .on('member-joined', printRing)
  .on('member-rejoined', printRing)
  .on('member-failed', printRing);
cluster.receive('echo', ({ payload }) => payload);
cluster.receive<RunOnceOptions & { key: string }>('job', async ({ payload: { key, ...job } }) => {
  const startMs = performance.now();
  return (await cluster.runOnce(key, job, () => {})) === 'ran' ? [performance.now() - startMs] : [];
});
process.stdin.on('end', () => process.exit()).resume();
printRing();
print(`at ${cluster.self.address}`);
