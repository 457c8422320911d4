/** A process with members for `crash.ts`. It reports its first address, and each failure. */
import { joinCluster, type Cluster } from '../../src/entries/hearsay.ts';

export interface CrashPeerOptions {
  readonly names: readonly string[];
  readonly seeds: readonly string[];
  readonly secret: string;
}

/** `block` stops the event loop for good. `flood` sends to a member from each of these. */
export type CrashCommand =
  | { readonly type: 'block' }
  | { readonly type: 'flood'; readonly to: string };

export type CrashReport =
  | { readonly type: 'joined'; readonly address: string }
  /** All members of this process know of the failure. `atMs`: the wall clock. */
  | { readonly type: 'failed'; readonly name: string; readonly atMs: number };

const { names, seeds, secret } = JSON.parse(process.argv[2]!) as CrashPeerOptions;
const report = (message: CrashReport): void => void process.send!(message);
const clusters: Cluster[] = [];
const witnesses = new Map<string, number>();

process.on('disconnect', () => process.exit());
process.on('message', (command: CrashCommand) => {
  if (command.type === 'block') Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
  else for (const cluster of clusters) cluster.send(command.to, 'work', 1).catch(() => {});
});

for (const name of names) {
  const known = [...seeds, ...clusters.slice(0, 1).map(({ self }) => self.address)];
  const cluster = await joinCluster({ name, secret, seeds: known, bind: '127.0.0.1:0' });
  clusters.push(cluster);
  cluster.on('member-failed', ({ member }) => {
    const count = (witnesses.get(member.name) ?? 0) + 1;
    witnesses.set(member.name, count);
    if (count === names.length) report({ type: 'failed', name: member.name, atMs: Date.now() });
  });
}
report({ type: 'joined', address: clusters[0]!.self.address });
