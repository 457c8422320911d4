/**
 * Passes the healthy service instances to the `service-changed` hook, at the start and after every
 * change. Each run gets the whole list, so nothing is queued however slow the command is. A run
 * that fails is retried with the latest list.
 *
 * A proxy must not lose its servers because its own agent is cut off. The list then keeps the
 * instances of dead members, and an agent that has no list yet doesn't run the command.
 */
import { isIP } from 'node:net';
import type { Cluster } from '../../cluster/cluster.ts';
import type { ServiceInstance } from '../../features/services/instance.ts';
import { mayBeCutOff } from '../membership/cut-off.ts';
import { viewDoubt } from '../services/view-limits.ts';
import { after } from '../membership/wave-timer.ts';

export class ServiceLists {
  readonly #cluster: Cluster;
  readonly #run: (lines: readonly string[]) => Promise<boolean>;
  readonly #unfollow: () => void;
  /** What the last run got. Undefined before the first one. */
  #listed: readonly ServiceInstance[] | undefined;
  #input: string | undefined;
  #state: 'idle' | 'busy' | 'stopped' = 'idle';
  #isDue = false;
  #keepUntilMs = -Infinity;
  #retryMs = RETRY_MS_MIN;
  #cancelRetry: (() => void) | undefined;

  /** @param run gets a line for each instance, and resolves to true if it has succeeded */
  constructor(cluster: Cluster, run: (lines: readonly string[]) => Promise<boolean>) {
    this.#cluster = cluster;
    this.#run = run;
    this.#unfollow = cluster.services.onChange(() => this.#schedule());
    if (cluster.phase === 'running') this.#schedule();
    else cluster.on('joined', this.#schedule);
  }

  /** Runs the command again, even if the list is unchanged. */
  repeat(): void {
    this.#input = undefined;
    this.#schedule();
  }

  stop(): void {
    this.#state = 'stopped';
    this.#unfollow();
    this.#cancelRetry?.();
    this.#cluster.off('joined', this.#schedule);
  }

  #resume(): void {
    if (this.#state !== 'busy') return;
    this.#state = 'idle';
    if (this.#isDue) this.#schedule();
  }

  readonly #schedule = (): void => {
    this.#isDue = true;
    if (this.#state !== 'idle') return;
    this.#state = 'busy';
    after(MERGE_MS, () => void this.#deliver().then(() => this.#resume()));
  };

  async #deliver(): Promise<void> {
    this.#isDue = this.#cluster.phase === 'joining';
    if (this.#state === 'stopped' || this.#cluster.phase !== 'running') return;
    const healthy = this.#cluster.services.all().filter(({ isHealthy }) => isHealthy);
    if (this.#listed === undefined && viewDoubt(this.#cluster) !== undefined) {
      this.#isDue = true; // No event says that the doubt is over.
      return;
    }
    // An agent that has never met a member may be a restarted seed that is cut off.
    const isAlone = healthy.length === 0 && this.#cluster.members.all().length === 1;
    if (this.#listed === undefined && isAlone) return;
    const kept = this.#outOfReach();
    // No event says that the agent is no longer cut off.
    this.#isDue = kept.length > 0;
    this.#listed = [...healthy, ...kept];
    // Sorted, so that keeping an instance doesn't look like a change.
    const lines = this.#listed.map(instanceLine).sort();
    const input = lines.join('');
    if (input === this.#input) return;
    this.#input = input;
    this.#cancelRetry?.();
    if (await this.#run(lines)) this.#retryMs = RETRY_MS_MIN;
    else this.#retryLater();
  }

  /** A changed list doesn't wait for this, because it may be what the command needs. */
  #retryLater(): void {
    this.#cancelRetry = after(this.#retryMs, () => this.repeat());
    this.#retryMs = Math.min(2 * this.#retryMs, RETRY_MS_MAX);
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
/** A proxy that is restarting is back within seconds. */
const RETRY_MS_MIN = 1000;
/** Bounds how long a repaired proxy keeps an old list. A broken one logs twice a minute. */
const RETRY_MS_MAX = 30_000;
