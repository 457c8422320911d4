/** Checks each start of a handler against the rules of `onePerKey` and `Declined`. */
import type { WorldRun } from '../world-run.ts';
import { describe } from './call-checker.ts';
import type { History } from './history.ts';
import type { Instance } from './instance.ts';
import { RETRY_AFTER_MS, type Call, type Run } from './records.ts';

export class TurnChecker {
  readonly #run: WorldRun;
  readonly #history: History;

  constructor(run: WorldRun, history: History) {
    this.#run = run;
    this.#history = history;
  }

  /** @param key as the handler has received it */
  checkStart(run: Run, instance: Instance, key: string | undefined): void {
    const { call } = run;
    if (key !== call.key) this.#report('lost-key', call, `arrives with the key ${key}`);
    if (instance.onePerKey && call.key !== undefined) this.#checkTurn(call, instance);
    if (call.declines.length > 0) this.#checkRetry(run, instance);
  }

  #checkTurn(call: Call, { agent, running }: Instance): void {
    this.#run.mark('turn checked');
    if ([...running].some((other) => other.call.key === call.key))
      this.#report('key-overlap', call, `starts beside another turn on ${agent.name}`);
    if (!isWanted(call)) return;
    // A reader that is busy may not have seen yet that its stream has failed.
    const earlier = this.#history
      .earlierTurns(call)
      .find((one) => isWanted(one) && one.awaitedMs < Infinity && !one.run?.outcome);
    if (earlier !== undefined)
      this.#report('key-order', call, `starts before call ${earlier.id} has ended`);
  }

  #checkRetry({ agent, call, startMs }: Run, { onePerKey }: Instance): void {
    const { declines, key, listed } = call;
    const last = declines.at(-1)!;
    this.#run.mark('retry after a decline checked');
    if (declines.some((one) => one.agent === agent && startMs < one.atMs + RETRY_AFTER_MS))
      this.#report('decline-ignored', call, `returns too early to ${agent.name}`);
    if (startMs < last.atMs + pauseAfter(declines.length))
      this.#report('decline-storm', call, `doesn't pause after ${declines.length} declines`);
    const wereListed = [agent, last.agent].every(({ name }) => listed.includes(name));
    if (onePerKey && key !== undefined && agent.name !== last.agent.name && wereListed)
      this.#report('key-affinity', call, `moves from ${last.agent.name} after a decline`);
  }

  #report(checker: string, call: Call, text: string): void {
    this.#run.report(checker, call.caller, `${describe(call)} ${text}`);
  }
}

function isWanted({ outcome, signal }: Call): boolean {
  return outcome === undefined && signal?.aborted !== true;
}

/** The documented rule: none after the first decline, and then from 0.1 to 3.2 s. */
export function pauseAfter(declines: number): number {
  return declines < 2 ? 0 : 100 * (1 << Math.min(5, declines - 2));
}
