/** The sources of the list of processes, each as bad as the conditions of locks allow. */
import type { Address } from '../../../core/index.ts';
import { POLL_MS, PolledList } from '../../../features/locks/lists/polled-list.ts';
import { settleMsOf, type ProcessList } from '../../../features/locks/contract/process-list.ts';
import type { Choices } from '../../basics/scenario-choices.ts';
import type { Timers } from '../../designs/hearsay/audits/sim-referee.ts';
import type { Ending, LockProcess, Machine } from './lock-process.ts';

export interface ListSource {
  /** Lists a process that starts, and returns the list as it sees it. */
  add(process: LockProcess): ProcessList | undefined;
  remove(process: LockProcess, ending: Ending): void;
}

/** As in Kubernetes with a referee. */
export const NO_SOURCE: ListSource = { add: () => undefined, remove: () => {} };

/** A name with a record for each machine. Each process sees it as it was some time ago. */
export class DnsSource implements ListSource {
  /** Age of the answers that each process gets. */
  readonly lagsMs = new Map<LockProcess, number>();
  isFailing = false;
  /** True if answers are either fresh or as stale as they may be. */
  hasExtremeLags = false;
  readonly #timers: Timers;
  readonly #choices: Choices;
  readonly #records: { readonly machine: Machine; readonly fromMs: number; untilMs: number }[] = [];

  constructor(timers: Timers, choices: Choices) {
    this.#timers = timers;
    this.#choices = choices;
  }

  add(process: LockProcess): ProcessList {
    const { machine, startMs } = process;
    const record = this.#recordOf(machine);
    if (record !== undefined && record.untilMs >= startMs) record.untilMs = Infinity;
    else this.#records.push({ machine, fromMs: startMs, untilMs: Infinity });
    this.drawLag(process);
    return listOf(settleMsOf(DNS_STALE_MS), () => this.#addressesFor(process));
  }

  remove({ machine, endMs }: LockProcess, ending: Ending): void {
    if (ending === 'refuses') return;
    this.#recordOf(machine)!.untilMs = endMs + (ending === 'loses-power' ? UNNOTICED_MS : 0);
  }

  /** Removes a container that is still listed, although it has no process. */
  removeEmpty(address: Address): void {
    const record = this.#records.findLast(({ machine }) => machine.host.address === address);
    if (record === undefined || record.machine.process !== undefined) return;
    record.untilMs = Math.min(record.untilMs, this.#timers.elapsedMs);
  }

  drawLag(process: LockProcess): void {
    const choices = this.#choices;
    const lagMs = this.hasExtremeLags ? choices.pick([0, LAG_MS_MAX]) : choices.below(DNS_STALE_MS);
    this.lagsMs.set(process, lagMs);
  }

  #recordOf(machine: Machine): { untilMs: number } | undefined {
    return this.#records.findLast((record) => record.machine === machine);
  }

  #addressesFor(process: LockProcess): Address[] {
    if (this.isFailing) return [];
    const atMs = this.#timers.elapsedMs - this.lagsMs.get(process)!;
    return this.#records
      .filter(({ fromMs, untilMs }) => fromMs <= atMs && atMs < untilMs)
      .map(({ machine }) => machine.host.address);
  }
}

/** The same seeds in all processes. Only those vote. */
export class SeedsSource implements ListSource {
  readonly seeds: readonly Machine[];
  readonly #addresses: readonly Address[];

  constructor(seeds: readonly Machine[]) {
    this.seeds = seeds;
    this.#addresses = seeds.map(({ host }) => host.address);
  }

  add({ machine }: LockProcess): ProcessList {
    const list = listOf(settleMsOf(0), () => this.#addresses);
    return { ...list, isFixed: true, mayVote: this.seeds.includes(machine) };
  }

  remove(): void {}
}

/** The folder of one machine, which is read at each call. */
export class FolderSource implements ListSource {
  /** Time for which the entry of a dead process stays: longer if its process id is used again. */
  staysMs = EXIT_MS;
  readonly #timers: Timers;
  readonly #entries = new Set<LockProcess>();

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  add(process: LockProcess): ProcessList {
    const entries = this.#entries.add(process);
    const list = listOf(0, () => Array.from(entries, ({ machine }) => machine.host.address));
    if (!hasReferee(process)) return list;
    return {
      ...list,
      get isRefereed() {
        return [...entries].every(hasReferee);
      },
      isRunning: (nodeId) =>
        [...entries].some((each) => each.nodeId === nodeId && hasReferee(each)),
    };
  }

  remove(process: LockProcess): void {
    this.#timers.after(this.staysMs, () => this.#entries.delete(process));
  }
}

/** A table in which each process renews its row and then reads all. Rows expire. */
export class TableSource implements ListSource {
  expiryMs = 30_000;
  requestMsMax = 2;
  replyMsMax = 2;
  /** Each entry has machines that do not reach the database. */
  readonly outages = new Set<readonly Machine[]>();
  /** Machines whose rows no other process sees. Only a referee survives that. */
  hidden: readonly Machine[] = [];
  /** Machines that advertise one address. For all other machines, it leads to the first. */
  twins: readonly Machine[] = [];
  readonly #timers: Timers;
  readonly #choices: Choices;
  /** Time at which each row expires. */
  readonly #rows = new Map<LockProcess, number>();

  constructor(timers: Timers, choices: Choices) {
    this.#timers = timers;
    this.#choices = choices;
  }

  add(process: LockProcess): ProcessList {
    const list = new PolledList({ now: () => process.now, staleMs: 0, expiryMs: this.expiryMs });
    const poll = (): void => {
      this.#renewAndRead(process, list);
      process.after(POLL_MS, poll);
    };
    poll();
    return list;
  }

  /** A process that has left deletes its row. */
  remove(process: LockProcess): void {
    if (process.leavesAs === undefined) return;
    this.#carry(process, this.requestMsMax, () => this.#rows.delete(process));
  }

  #renewAndRead(process: LockProcess, list: PolledList): void {
    const sentMs = process.now;
    this.#carry(process, this.requestMsMax, () => {
      const { elapsedMs } = this.#timers;
      this.#rows.set(process, elapsedMs + this.expiryMs);
      for (const [owner, untilMs] of this.#rows) if (untilMs <= elapsedMs) this.#rows.delete(owner);
      const rows = [...this.#rows].filter(
        ([owner]) => owner === process || !this.hidden.includes(owner.machine),
      );
      const isRefereed = rows.every(([owner]) => hasReferee(owner));
      const entries = rows.map(([{ name, machine }, untilMs]) => ({
        id: name,
        address: this.#addressOf(machine, process.machine),
        version: `${untilMs}`,
      }));
      const addresses = entries.map(({ address }) => address);
      const handleReply = (): void => {
        list.handleRenewal(sentMs);
        list.handleEntries(entries);
        if (hasReferee(process)) list.handleReferee(sentMs, isRefereed);
        list.handleList(sentMs, addresses, process.machine.host.address);
      };
      this.#carry(process, this.replyMsMax, () => process.run(handleReply));
    });
  }

  #addressOf(machine: Machine, reader: Machine): Address {
    const { twins } = this;
    if (!twins.includes(machine)) return machine.host.address;
    return (twins.includes(reader) ? reader : twins[0]!).host.address;
  }

  #carry({ machine }: LockProcess, delayMsMax: number, arrive: () => void): void {
    for (const outage of this.outages) if (outage.includes(machine)) return;
    this.#timers.after(this.#choices.between(1, delayMsMax), arrive);
  }
}

function hasReferee({ release }: LockProcess): boolean {
  return release === 'referee';
}

function listOf(settleMs: number, addresses: () => readonly Address[]): ProcessList {
  return { settleMs, mayVote: true, addresses, listedForMs: () => Infinity, problem: undefined };
}

/** Time from the last work of a process until its id is free. Terms count milliseconds. */
const EXIT_MS = 1;
/** What the recipes declare. */
const DNS_STALE_MS = 30_000;
/** A node also uses each answer for a second. */
const LAG_MS_MAX = DNS_STALE_MS + 1000;
/** Time until a platform notices that a machine has no power. */
const UNNOTICED_MS = 60_000;
