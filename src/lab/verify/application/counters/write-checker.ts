/**
 * Checks that a holder reads the writes of earlier holders, and what a write's promise says.
 *
 * Each write stores a count that is higher than all before it, so a read shows which one it found.
 */
import type { Lease } from '../../../../features/locks/api/lock-queue.ts';
import { LEASE_MS } from '../../../../features/locks/contract/limits.ts';
import { episodesOf, inForce, type Episode } from '../../../../sim/scenario/episodes.ts';
import type { Scenario } from '../../../../sim/scenario/scenario.ts';
import type { WorldRun } from '../world-run.ts';
import { codeOf, type Counter } from './counter.ts';

/** One run of a function under a lock, singleton or job. */
export interface Turn {
  readonly holder: Counter;
  readonly kind: 'lock' | 'acquire' | 'singleton' | 'job';
  readonly names: readonly string[];
  /** Undefined for a job. */
  readonly lease: Lease | undefined;
  /** For each of its keys, the last write that it must see. */
  readonly owed: ReadonlyMap<string, Write>;
  readonly writes: Write[];
}

interface Write {
  readonly turn: Turn;
  readonly key: string;
  readonly count: number;
  readonly isDeletion: boolean;
  readonly atMs: number;
  /** Set once later holders must see it. */
  confirmed?: Confirmation;
}

/** The cluster at the time of a confirmation. */
interface Confirmation {
  readonly keepers: readonly Counter[];
  /** Those that a referee has recently accepted as the lock leader. */
  readonly leaders: readonly Counter[];
  /** Names of the members that the writer lists. */
  readonly listed: readonly string[];
}

export class WriteChecker {
  readonly #run: WorldRun;
  readonly #counters: readonly Counter[];
  readonly #scenario: Scenario;
  readonly #cuts: readonly Episode<'cut' | 'starvation'>[];
  /** By key, in order. */
  readonly #writes = new Map<string, Write[]>();
  /** By name and key. */
  readonly #confirmed = new Map<string, Map<string, Write>>();
  /** The highest token of each name. */
  readonly #tokens = new Map<string, number>();
  #count = 0;

  constructor(run: WorldRun, counters: readonly Counter[], scenario: Scenario) {
    this.#run = run;
    this.#counters = counters;
    this.#scenario = scenario;
    this.#cuts = episodesOf(scenario.faults, 'cut', 'starvation');
  }

  begin(holder: Counter, kind: Turn['kind'], names: readonly string[], lease?: Lease): Turn {
    for (const name of names)
      this.#tokens.set(name, Math.max(lease?.token ?? 0, this.#tokens.get(name) ?? 0));
    const owed = new Map(names.flatMap((name) => [...(this.#confirmed.get(name) ?? [])]));
    return { holder, kind, names, lease, owed, writes: [] };
  }

  /** Reads all keys of the turn, which may throw. */
  checkReads(turn: Turn): void {
    const { holder, kind, lease, owed } = turn;
    if (lease?.remainingMs === 0) return;
    for (const [key, write] of owed) {
      const found = this.#find(holder, key);
      if (found !== undefined && found.count >= write.count) continue;
      const excuse = this.#excuse(turn, write, found);
      const text =
        `under ${kind}, ${key} is ${found?.count ?? 'missing'}, although ` +
        `${write.turn.holder.name} has written ${write.count} at ${write.atMs.toFixed()} ms`;
      if (excuse === undefined) return this.#run.report('stale-read', holder, text);
      return this.#run.mark(`stale read excused: ${excuse}`);
    }
    this.#run.mark(`fresh read under ${kind}`);
  }

  /** @param send stores the count, or deletes the key */
  async write(
    turn: Turn,
    key: string,
    { isAwaited, isDeletion }: { readonly isAwaited: boolean; readonly isDeletion: boolean },
    send: (count: number) => Promise<void>,
  ): Promise<void> {
    const { holder, kind, lease, names } = turn;
    const write = { turn, key, count: ++this.#count, isDeletion, atMs: this.#run.now() };
    if (lease !== undefined && names.some((name) => this.#tokens.get(name)! > lease.token)) {
      this.#run.mark('write after the next grant');
      const sent = send(write.count);
      const isStored = countIn(holder, key) === write.count;
      const code = (await sent.catch(codeOf)) ?? 'no error';
      const isRefused = code === 'LOCK_LOST' || (code === 'NOT_RUNNING' && holder.isLeaving);
      const text = `${key} was written after the next grant, with ${code}`;
      if (isStored || !isRefused) this.#run.report('expired-write', holder, text);
      return sent;
    }
    turn.writes.push(write);
    if (!this.#writes.has(key)) this.#writes.set(key, []);
    this.#writes.get(key)!.push(write);
    await send(write.count);
    if (!isAwaited) return;
    const isAlone = !holder.isGuest && holder.cluster!.members.size === 1;
    if (!isAlone && this.#keepersOf(write).every((one) => one === holder))
      this.#run.report('lone-write', holder, `no other member has ${key} when its write resolves`);
    if (kind === 'acquire' && lease!.remainingMs === 0) this.#run.mark('write outlasts its handle');
    else this.#confirm(write);
  }

  /** Call it when `lock` or `release` has resolved. */
  handleReleased({ writes }: Turn): void {
    for (const write of writes) this.#confirm(write);
  }

  #confirm(write: Write): void {
    const { count, key, turn } = write;
    const listed = Array.from(turn.holder.cluster!.members, ({ name }) => name);
    const leaders = this.#counters.filter(({ ledMs }) => ledMs > write.atMs - LEASE_MS);
    write.confirmed ??= { keepers: this.#keepersOf(write), leaders, listed };
    const lock = key.split('/')[0]!;
    const last = this.#confirmed.get(lock) ?? new Map<string, Write>();
    if (count > (last.get(key)?.count ?? 0)) this.#confirmed.set(lock, last.set(key, write));
  }

  /** The members that have the write or one that replaces it, or that may have confirmed it. */
  #keepersOf(write: Write): Counter[] {
    const { atMs, count, key } = write;
    return this.#counters.filter((one) => {
      if (one.isGuest || one.stopMs < atMs) return false;
      try {
        const found = one.runs ? this.#find(one, key) : undefined;
        if (found === undefined) return !one.runs;
        return found.count >= count || this.#isConcurrent(found, write);
      } catch {
        return true; // It is still joining.
      }
    });
  }

  /** Returns the write that a process reads. A missing key stands for the last deletion. */
  #find(reader: Counter, key: string): Write | undefined {
    const count = countIn(reader, key);
    const isRead = (one: Write) => (count === undefined ? one.isDeletion : one.count === count);
    return this.#writes.get(key)?.findLast(isRead);
  }

  /** True if the second writer didn't have to see the first write, whose stamp may be later. */
  #isConcurrent(first: Write, { atMs, key, turn }: Write): boolean {
    const isSkewed = this.#scenario.faults.some(({ type }) => type === 'wall-jump');
    if (first.turn.holder === turn.holder || (!isSkewed && atMs - first.atMs >= 1)) return false;
    return first.count > (turn.owed.get(key)?.count ?? 0);
  }

  /** Names the limit of the guarantee that explains a stale read. */
  #excuse({ holder }: Turn, write: Write, found: Write | undefined): string | undefined {
    const { keepers, leaders, listed } = write.confirmed!;
    if (found !== undefined && this.#isConcurrent(found, write))
      return 'an unconfirmed write has a later stamp';
    if (keepers.every(({ isLeaving, runs }) => !runs && !isLeaving)) return 'all copies were lost';
    // A partition has not healed until its sides list each other again.
    const fromMs = listed.includes(holder.cluster!.name) ? write.atMs : 0;
    const isHidden = inForce(this.#cuts, fromMs, this.#run.now()).some(({ start }) => {
      // A starved process hears nobody, but still reaches the referee.
      const groups = 'groups' in start ? start.groups : 'node' in start ? [[start.node]] : [];
      const sideOf = ({ name }: Counter): number => groups.findIndex((one) => one.includes(name));
      const side = sideOf(write.turn.holder);
      return leaders.some((one) => sideOf(one) === side) && sideOf(holder) !== side;
    });
    return isHidden ? 'a partition hides the leader and the holder' : undefined;
  }
}

function countIn({ cluster }: Counter, key: string): number | undefined {
  const value = cluster!.map.get<string>(key);
  return value === undefined ? undefined : Number.parseInt(value, 10);
}
