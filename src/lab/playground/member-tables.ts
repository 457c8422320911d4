/** The member list of each node of a small cluster over time, as its protocol has it. */
import { HearsayProtocol } from '../../cluster/protocol/protocol.ts';
import type { Membership, MemberView } from '../../core/index.ts';
import type { ObservedRun } from '../../sim/scenario/scenario-design.ts';
import type { MemberTimeout } from '../../systems/member-timeout.ts';
import { countUntil } from './time-series.ts';

export interface MemberRow extends Pick<MemberView, 'name' | 'status' | 'counter'> {
  /** Time of the last change of status or counter. */
  readonly changedMs: number;
  readonly timeout?: MemberTimeout | undefined;
}

/** A timeout that runs at a node, at one moment. */
export interface Countdown extends Pick<MemberTimeout, 'outcome'> {
  readonly node: number;
  /** Part of the timeout that is left, 0 … 1. */
  readonly left: number;
}

/** Bounds the memory of long runs to about 100 MB, if all rows change each time. */
const VERSIONS_MAX = 20_000;

export class MemberTables {
  readonly #run: ObservedRun;
  readonly #histories: readonly { times: number[]; tables: (readonly MemberRow[])[] }[];
  /** Nodes whose list will be read at the next millisecond. */
  readonly #due = new Set<number>();
  /** Time on the clocks of the nodes at the start. No clock of the playground drifts. */
  readonly #startMs: number;

  constructor(run: ObservedRun) {
    this.#startMs = (run as ObservedRun & { readonly now: number }).now - run.elapsedMs;
    this.#run = run;
    this.#histories = run.hosts.map(() => ({ times: [], tables: [] }));
    for (const { index } of run.hosts) this.#read(index);
    run.on(({ index }) => this.handleActivity(index));
  }

  at(atMs: number, node: number): readonly MemberRow[] {
    const history = this.#histories[node];
    return history?.tables[countUntil(history.times, atMs) - 1] ?? [];
  }

  /** Returns the timeouts that the other nodes have running for a member. */
  countdownsAt(atMs: number, member: number): readonly Countdown[] {
    return this.#histories.flatMap((_, node) => {
      const timeout = this.at(atMs, node).find(({ name }) => name === `n${member}`)?.timeout;
      if (timeout === undefined) return [];
      const { deadlineMs, outcome, sinceMs } = timeout;
      const left = (deadlineMs - this.#startMs - atMs) / (deadlineMs - sinceMs);
      return { node, outcome, left: Math.max(0, Math.min(1, left)) };
    });
  }

  /** Reads the list of a node soon, when its handler has returned. */
  handleActivity(node: number): void {
    if (this.#due.has(node)) return;
    this.#due.add(node);
    this.#run.at(Math.floor(this.#run.elapsedMs) + 1, () => this.#read(node));
  }

  #read(node: number): void {
    this.#due.delete(node);
    const { elapsedMs, hosts } = this.#run;
    const { tables, times } = this.#histories[node]!;
    if (!hosts[node]!.isUp || times.length > VERSIONS_MAX) return;
    const before = tables.at(-1) ?? [];
    // At the limit no list is better than an outdated one.
    const members = times.length === VERSIONS_MAX ? [] : [...hosts[node]!.protocol.members()];
    const rows = members.map(({ counter, name, status }): MemberRow => {
      const same = before.find(
        (row) => row.name === name && row.status === status && row.counter === counter,
      );
      const timeout = timeoutOf(hosts[node]!.protocol, name);
      if (same !== undefined && same.timeout?.deadlineMs === timeout?.deadlineMs) return same;
      return { name, status, counter, changedMs: same?.changedMs ?? elapsedMs, timeout };
    });
    if (rows.length === before.length && rows.every((row) => before.includes(row))) return;
    times.push(elapsedMs);
    tables.push(rows);
  }
}

function timeoutOf(
  protocol: Membership & { timeoutOf?(name: string): MemberTimeout | undefined },
  name: string,
): MemberTimeout | undefined {
  if (!(protocol instanceof HearsayProtocol)) return protocol.timeoutOf?.(name);
  // The view is protected, because only this picture needs a deadline from outside.
  const { roster, suspicions } = protocol['view'];
  const suspicion = suspicions.get(roster.slot(name));
  return (
    suspicion && { sinceMs: suspicion.sinceMs, deadlineMs: suspicion.deadlineMs, outcome: 'dead' }
  );
}
