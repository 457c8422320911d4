/** Checks the promise of locks and jobs on what programs see: grants, their ends, and job runs. */

/** A process that takes locks. */
export interface Party {
  readonly name: string;
  /** False while it is paused, and after its end. A paused holder cannot know of its loss. */
  readonly isRunning: boolean;
}

export type BrokenPromise = 'two-holders' | 'token-fell' | 'job-twice';

/** A lock from its grant until its release or loss. */
export interface Holding {
  readonly party: Party;
  readonly name: string;
  readonly token: number;
  /** True while a CPU quota has kept its process from running since the signal was due. */
  readonly isStalled?: (() => boolean) | undefined;
}

export class LockHistory {
  readonly #report: (broken: BrokenPromise, party: Party, text: string) => void;
  /** The latest grant of each lock, even if it has ended. */
  readonly #latest = new Map<string, Holding>();
  readonly #open = new Set<Holding>();
  readonly #runs = new Map<string, Party>();

  constructor(report: (broken: BrokenPromise, party: Party, text: string) => void) {
    this.#report = report;
  }

  /** The running holder of a lock. */
  holderOf(name: string): Party | undefined {
    const latest = this.#latest.get(name);
    return latest !== undefined && this.#isHeld(latest) ? latest.party : undefined;
  }

  hasRun(key: string): boolean {
    return this.#runs.has(key);
  }

  addGrant(party: Party, name: string, token: number, isStalled?: () => boolean): Holding {
    const holding = { party, name, token, isStalled };
    const before = this.#latest.get(name);
    this.#latest.set(name, holding);
    this.#open.add(holding);
    if (before === undefined) return holding;
    if (this.#isHeld(before)) this.#reportHolders(before, holding);
    if (token <= before.token) {
      const text = `${party.name} acquired "${name}" with token ${token} after ${before.token}`;
      this.#report('token-fell', party, text);
    }
    return holding;
  }

  endGrant(holding: Holding): void {
    this.#open.delete(holding);
  }

  /** Call when a process has caught up after a pause: it must know of each loss by now. */
  checkResumed(party: Party): void {
    for (const holding of this.#open) {
      if (holding.party !== party || !this.#isHeld(holding)) continue;
      const latest = this.#latest.get(holding.name)!;
      if (latest !== holding) this.#reportHolders(holding, latest);
    }
  }

  addRun(party: Party, key: string): void {
    const first = this.#runs.get(key);
    if (first === undefined) this.#runs.set(key, party);
    else
      this.#report(
        'job-twice',
        party,
        `${party.name} ran "${key}", which ${first.name} had already run`,
      );
  }

  #isHeld(holding: Holding): boolean {
    return holding.party.isRunning && this.#open.has(holding) && holding.isStalled?.() !== true;
  }

  #reportHolders(old: Holding, { name, party }: Holding): void {
    this.#report(
      'two-holders',
      party,
      `${party.name} acquired "${name}" while ${old.party.name} still held it`,
    );
  }
}
