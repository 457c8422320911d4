/**
 * Checks that `synced` means complete: a default that a program writes afterwards for a missing key
 * replaces no real value.
 *
 * `synced` promises the data of one synced member. So a key counts if all members had it when the
 * newcomer started, and only while a process with the key runs that started before it.
 */
import type { AppProcess, Observed } from './app-process.ts';
import { hasKey } from './has-key.ts';

export class SyncedChecker {
  readonly #observed: Observed;
  readonly #written = new Set<string>();
  /** Keys that each synced member must have, and the time since when. */
  readonly #spread = new Map<string, number>();

  constructor(observed: Observed) {
    this.#observed = observed;
  }

  noteWrite(key: string): void {
    this.#written.add(key);
  }

  /** Call it before a process starts. */
  noteStart(): void {
    const members = this.#observed.processes.filter(({ runs, isGuest }) => runs && !isGuest);
    for (const key of this.#written) {
      if (!this.#spread.has(key) && members.every((member) => has(member, key)))
        this.#spread.set(key, this.#observed.now());
    }
  }

  handleSynced(at: AppProcess): void {
    const older = this.#observed.processes.filter(
      (one) => one.startMs < at.startMs && one.runs && !one.isLeaving && !one.isGuest,
    );
    for (const [key, sinceMs] of this.#spread) {
      if (has(at, key)) {
        this.#observed.mark('synced with the map');
        continue;
      }
      const holder = older.find((one) => one.isSynced && has(one, key));
      if (holder !== undefined && sinceMs <= at.startMs) {
        const text = `synced resolved without the key "${key}", which ${holder.name} has`;
        this.#observed.report('synced', at, text);
      } else if (!at.isGuest) {
        // Later processes may take this one as their source.
        this.#spread.delete(key);
        this.#observed.mark('map ended with its holders');
      }
    }
  }

  /** Call it when the cluster has been calm for long. */
  checkEnd(): void {
    for (const one of this.#observed.processes) {
      if (!one.runs || one.isAtWork) continue;
      const call = one.isLeaving ? 'leave()' : one.cluster ? 'synced' : 'joinCluster()';
      this.#observed.report('no-hang', one, `${call} has not resolved`);
    }
  }
}

function has({ cluster }: AppProcess, key: string): boolean {
  return hasKey(cluster, key);
}
