/** The calls of one feature in a run. Checks that each call ends once, and by its deadline. */
import { isLive, type NodeId } from '../../../../core/index.ts';
import type { Observed, Report } from '../../../../sim/checkers/checker.ts';
import type { HearsaySimulationHost } from '../hearsay-simulation.ts';
import { callName } from './call-commands.ts';
import type { FaultHistory } from './fault-history.ts';
import { ViolationBuffer } from './violation-buffer.ts';

export interface Call {
  readonly caller: HearsaySimulationHost;
  readonly instance: NodeId;
  readonly atMs: number;
  /** Time by the clock of the caller within which the call must end. */
  readonly durationMsMax: number;
  /** The result, or the code of the error. Undefined while the call is open. */
  end?: { readonly outcome: string; readonly atMs: number };
}

export class CallLog<C extends Call> {
  /** Calls that have not ended, and whose instance may still run. */
  readonly open = new Set<C>();
  readonly #calls = new Map<string, C>();
  readonly #violations = new ViolationBuffer();
  readonly #history: FaultHistory;

  constructor(history: FaultHistory) {
    this.#history = history;
  }

  add(id: number, call: C): void {
    this.#calls.set(callName(call.instance, id), call);
    this.open.add(call);
  }

  get(name: string): C | undefined {
    return this.#calls.get(name);
  }

  /** Returns the call, if it was open. */
  end(caller: HearsaySimulationHost, id: number, outcome: string, atMs: number): C | undefined {
    const call = this.get(callName(caller.nodeId, id));
    if (call === undefined || !this.open.delete(call)) {
      this.addViolation(caller, `a call that was not pending ended with ${outcome}`);
      return undefined;
    }
    call.end = { outcome, atMs };
    return call;
  }

  addViolation({ name }: HearsaySimulationHost, text: string): void {
    this.#violations.add({ node: name }, text);
  }

  observe({ elapsedMs }: Observed, report: Report): void {
    this.#violations.flush(report);
    for (const call of this.open) {
      const { caller, instance, atMs, durationMsMax } = call;
      if (!caller.isUp || caller.nodeId !== instance) this.open.delete(call);
      else if (caller.isRunning) {
        const passedMs = (elapsedMs - atMs) * this.#history.slowestRate(caller.name);
        const overdueMs = passedMs - durationMsMax;
        if (overdueMs > 0 && !this.#mayBeBusy(caller.name, elapsedMs, overdueMs))
          report(caller.name, 'a call is still pending after its deadline');
      }
    }
  }

  /** True if computing takes time, and the call's timer may still be waiting for its turn. */
  #mayBeBusy(node: string, nowMs: number, overdueMs: number): boolean {
    const history = this.#history;
    if (!history.hasThrottles) return false;
    return overdueMs <= BACKLOG_MS || history.wasThrottledOrPaused(node, nowMs - BACKLOG_MS, nowMs);
  }
}

/** The running node with this member name, if it and `host` list each other as live. */
export function contactOf(
  hosts: readonly HearsaySimulationHost[],
  host: HearsaySimulationHost,
  member: string,
): HearsaySimulationHost | undefined {
  return hosts.find(
    (other) =>
      other.isUp && other.protocol.info.name === member && lists(host, other) && lists(other, host),
  );
}

function lists({ protocol }: HearsaySimulationHost, other: HearsaySimulationHost): boolean {
  const member = protocol.member(other.protocol.info.name);
  return member?.nodeId === other.nodeId && isLive(member.status);
}

/** Time in which a call without faults gets its reply, if its connection carries so many bytes. */
export function replyMsMax(bytes: number): number {
  return ROUND_TRIP_MS_MAX + bytes / BYTES_PER_MS_MIN;
}

/** Time for a small call, with a new connection, lost packets and the slowest handler. */
const ROUND_TRIP_MS_MAX = 20_000;
/** Below the speed of TCP with 5 % loss and a round trip of 200 ms. */
const BYTES_PER_MS_MIN = 20;
/** Time after a call in which a node that was leaving or evicted has stopped. */
export const SETTLE_MS = 10_000;
/** Time without faults before a call, after which it must succeed. The same as for membership. */
export const CALM_MS = 60_000;

/** Time in which a node works off what has queued up in a burst, a pause or a throttle. */
const BACKLOG_MS = 10_000;
