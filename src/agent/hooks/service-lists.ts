/**
 * Passes the healthy service instances to the `service-changed` hook, at the start and after every
 * change. Each run gets the whole list, so nothing is queued however slow the command is.
 *
 * A proxy must not lose its servers because its own agent is cut off. The list then keeps the
 * instances of dead members, and an agent that has no list yet doesn't run the command.
 */
import { isIP } from 'node:net';
import type { Cluster } from '../../cluster/cluster.ts';
import type { ServiceInstance } from '../../features/services/instance.ts';
import { mayBeCutOff } from '../membership/cut-off.ts';
import { after } from '../membership/wave-timer.ts';

export class ServiceLists {
  readonly #cluster: Cluster;
  readonly #run: (lines: readonly string[]) => Promise<void>;
  readonly #unfollow: () => void;
  /** What the last run got. Undefined before the first one. */
  #listed: readonly ServiceInstance[] | undefined;
  #input: string | undefined;
  #state: 'syncing' | 'idle' | 'busy' | 'stopped' = 'syncing';
  #isDue = false;
  #keepUntilMs = -Infinity;

  /** @param run gets a line for each instance, and never rejects */
  constructor(cluster: Cluster, run: (lines: readonly string[]) => Promise<void>) {
    this.#cluster = cluster;
    this.#run = run;
    this.#unfollow = cluster.services.onChange(() => this.#schedule());
    if (cluster.phase === 'running') this.#start();
    else cluster.on('joined', this.#start);
  }

  /** Runs the command again, even if the list is unchanged. */
  repeat(): void {
    this.#input = undefined;
    this.#schedule();
  }

  stop(): void {
    this.#state = 'stopped';
    this.#unfollow();
    this.#cluster.off('joined', this.#start);
  }

  /** Members are listed before their offers arrive. */
  readonly #start = (): void => {
    void this.#cluster.synced.then(() => this.#resume('syncing'));
  };

  #resume(from: 'syncing' | 'busy'): void {
    if (this.#state !== from) return;
    this.#state = 'idle';
    if (this.#isDue || from === 'syncing') this.#schedule();
  }

  #schedule(): void {
    this.#isDue = true;
    if (this.#state !== 'idle') return;
    this.#state = 'busy';
    after(MERGE_MS, () => void this.#deliver().then(() => this.#resume('busy')));
  }

  async #deliver(): Promise<void> {
    if (this.#state === 'stopped' || this.#cluster.phase !== 'running') return;
    this.#isDue = false;
    const healthy = this.#cluster.services.all().filter(({ isHealthy }) => isHealthy);
    if (this.#listed === undefined && this.#knowsTooLittle(healthy)) return;
    const kept = this.#outOfReach();
    // No event says that the agent is no longer cut off.
    this.#isDue = kept.length > 0;
    this.#listed = [...healthy, ...kept];
    // Sorted, so that keeping an instance doesn't look like a change.
    const lines = this.#listed.map(instanceLine).sort();
    const input = lines.join('');
    if (input === this.#input) return;
    this.#input = input;
    await this.#run(lines);
  }

  /** A restarted seed has no seeds to miss, but it's alone until the others find it. */
  #knowsTooLittle(healthy: readonly ServiceInstance[]): boolean {
    const cluster = this.#cluster;
    return (healthy.length === 0 && cluster.members.all().length === 1) || mayBeCutOff(cluster);
  }

  /** Returns the listed instances that may only be gone because the agent is cut off. */
  #outOfReach(): ServiceInstance[] {
    const cluster = this.#cluster;
    // An outage can outlast the tombstones.
    const lost = (this.#listed ?? []).filter(
      ({ member }) => (cluster.members.get(member)?.status ?? 'dead') === 'dead',
    );
    const now = performance.now();
    if (lost.length > 0 && mayBeCutOff(cluster)) this.#keepUntilMs = now + RETURN_MS;
    return now < this.#keepUntilMs ? lost : [];
  }
}

/** Leaves out the load, which changes too often to run a command. */
function instanceLine(instance: ServiceInstance): string {
  const { service, member, address, host, port, weight, tags } = instance;
  const family = isIP(host);
  return `${JSON.stringify({ service, member, address, host, port, family, weight, tags })}\n`;
}

/** After a cut, the last members return a moment later than the majority. */
const RETURN_MS = 5000;
/** Merges a burst of changes, and limits a proxy to two reloads a second. */
const MERGE_MS = 500;
