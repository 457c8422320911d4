/**
 * Checks that a holder reads the writes of earlier holders, and what a write's promise says.
 *
 * It judges by what the processes have and what the scenario did to them, not by what they believe.
 */
import type { Scenario } from '../../../../sim/scenario/scenario.ts';
import type { WorldRun } from '../world-run.ts';
import { codeOf, type Counter } from './counter.ts';
import { Disturbances } from './disturbances.ts';
import { History, isUnordered, lockOf, type Turn, type Write, type WriteKind } from './history.ts';
import { Losses } from './losses.ts';
import type { Setup } from './setup.ts';

/** A key that is written once, long before the first fault. */
export const SETTING = 'plain/setting';

export class WriteChecker {
  readonly history: History;
  readonly #run: WorldRun;
  readonly #counters: readonly Counter[];
  readonly #setup: Setup;
  readonly #disturbances: Disturbances;
  readonly #losses: Losses;

  constructor(run: WorldRun, counters: readonly Counter[], { config, faults }: Scenario) {
    this.history = new History(counters);
    this.#run = run;
    this.#counters = counters;
    this.#setup = config;
    this.#disturbances = new Disturbances(faults);
    this.#losses = new Losses(this.history, counters, this.#disturbances, config);
  }

  /** Reads all keys of the turn, which may throw. */
  checkReads(turn: Turn): void {
    const { holder, kind, lease, names, reads, step } = turn;
    if (lease?.remainingMs === 0) return;
    for (const [key, writes] of this.history.writes) {
      if (!names.includes(lockOf(key))) continue;
      reads.set(key, this.history.read(holder, key));
      const owed = writes.filter(({ confirmedStep }) => confirmedStep < step);
      if (!this.#checkRead(turn, key, owed)) return;
    }
    this.#run.mark(`fresh read under ${kind}`);
  }

  /** Call it when a process can first read its map. */
  checkOpening(self: Counter): void {
    const [setting] = this.history.writes.get(SETTING) ?? [];
    if (setting === undefined || setting.atMs > self.startMs) return;
    const isRestart = this.#counters.some((one) => one !== self && one.name === self.name);
    if (this.#setup.disk !== undefined && isRestart) return; // It may open what it has saved.
    const keeper = setting.keepers.find((one) => one.stays);
    if (keeper === undefined || this.history.has(self, setting) !== false) return;
    this.#run.report(
      'empty-map',
      self,
      `its map opens without ${SETTING}, which ${keeper.name} has`,
    );
  }

  /** @param send stores the count, or deletes the key */
  async write(
    turn: Turn,
    key: string,
    kind: WriteKind,
    send: (count: number) => Promise<void>,
  ): Promise<void> {
    const write = this.history.add(turn, key, kind, this.#run.now());
    try {
      if (this.history.successorsOf(turn).length > 0) return await this.#writeLate(write, send);
      await send(write.count);
    } catch (error) {
      write.isRejected = true;
      throw error;
    }
    if (write.wait !== 'awaited') return;
    this.#checkCopy(write);
    this.#confirm(write);
  }

  /** Call it when `lock` or `release` has resolved. */
  handleReleased({ writes }: Turn): void {
    for (const write of writes) {
      const mayHaveFailed = write.wait === 'prompt' && this.#mayHaveFailed(write);
      if (!write.isRejected && !mayHaveFailed) this.#confirm(write);
    }
  }

  handleEnd(ended: Counter): void {
    this.#losses.handleEnd(ended);
  }

  /** Returns false if the turn has missed one of these writes. */
  #checkRead({ holder, kind, reads }: Turn, key: string, owed: readonly Write[]): boolean {
    const found = reads.get(key);
    const excuseFor = (write: Write): string | undefined =>
      found !== undefined && isUnordered(found, write)
        ? 'jobs have overlapped'
        : this.#losses.excuse(write, holder, this.#run.now());
    const missed = owed.filter(({ count }) => count > (found?.count ?? 0));
    if (missed.length === 0) return true;
    const write = missed.findLast((one) => excuseFor(one) === undefined);
    if (write === undefined) {
      this.#run.mark(`stale read excused: ${excuseFor(missed.at(-1)!)}`);
      return false;
    }
    // A process that had the write can only have lost it to that of an earlier holder.
    const isUndone = found !== undefined && write.keepers.includes(holder);
    const what = found === undefined ? 'is missing' : `has ${textOf(found)}`;
    const text = `under ${kind}, ${key} ${what}, despite ${textOf(write)}`;
    this.#run.report(isUndone ? 'undone-write' : 'stale-read', holder, text);
    return false;
  }

  async #writeLate(write: Write, send: (count: number) => Promise<void>): Promise<void> {
    const { count, key, turn } = write;
    const { holder, kind } = turn;
    this.#run.mark(`write under ${kind} after the next grant`);
    const sent = send(count);
    const isStored = !write.isDeletion && this.history.has(holder, write) === true;
    const code = (await sent.catch(codeOf)) ?? 'no error';
    const isRefused = code === 'LOCK_LOST' || (code === 'NOT_RUNNING' && holder.isLeaving);
    const text = `under ${kind}, ${key} was written after the next grant, with ${code}`;
    if (isStored || !isRefused) this.#run.report('expired-write', holder, text);
    return sent;
  }

  /** A write needs a copy if two other members run. A pair can't tell a cut from a freeze. */
  #checkCopy(write: Write): void {
    const { atMs, key, turn } = write;
    const { holder } = turn;
    const others = this.#counters.filter((one) => one !== holder && !one.isGuest);
    if (others.some((one) => one.stopMs >= atMs && this.history.has(one, write) !== false)) return;
    const known = others.filter(
      (one) => one.stays && this.#disturbances.haveMet(one, holder, atMs),
    );
    if (!holder.isGuest && known.length <= 1) return this.#run.mark('write without a copy');
    const text = `${known.length} other members run, but none has ${key} when its write resolves`;
    this.#run.report('lone-write', holder, text);
  }

  /** A confirmation can arrive late, so holders that have already read must have seen it, too. */
  #confirm(write: Write): void {
    if (write.confirmedStep < Infinity) return;
    this.history.confirm(write);
    for (const later of this.history.successorsOf(write.turn))
      if (later.reads.has(write.key)) this.#checkRead(later, write.key, [write]);
  }

  /** A release stops waiting for a write that times out, or that an expired handle refuses. */
  #mayHaveFailed({ atMs, turn }: Write): boolean {
    const { handles, handleLostMs } = turn.holder;
    const isFenced = handleLostMs >= atMs || [...handles].some((one) => one.remainingMs === 0);
    return isFenced || this.#run.now() - atMs >= PROMPT_MS;
  }
}

function textOf({ atMs, count, isRejected, turn }: Write): string {
  const what = isRejected ? 'the rejected write' : 'write';
  return `${what} ${count} of ${turn.holder.name} at ${atMs.toFixed()} ms`;
}

/** Shorter than the timeout of any write. */
const PROMPT_MS = 5000;
