/** The referee of a simulation: one record, behind a network that delays and loses. */
import type { RefereeOutcome } from '../../../../features/locks/referee/keeper.ts';
import { WALL_START_MS } from '../../../../sim/engine/sim-env.ts';
import type { Choices } from '../../../basics/scenario-choices.ts';

/** The true time. */
export interface Timers {
  readonly elapsedMs: number;
  after(delayMs: number, run: () => void): void;
}

/** A process that has the referee. */
export interface RefereeUser {
  /** Outages name it. */
  readonly machine: object;
  /** Runs a task after a pause, and never after the end of the process. */
  run(task: () => void): void;
  after(delayMs: number, task: () => void): void;
  handleReferee(outcome: RefereeOutcome): void;
}

export class SimReferee {
  record: { readonly text: string; readonly version: string } | undefined;
  writes = 0;
  /** A request can still take effect after its sender has given it up. */
  requestMsMax = 2;
  replyMsMax = 2;
  /** Each entry has machines that do not reach the referee. */
  readonly outages = new Set<readonly object[]>();
  readonly #timers: Timers;
  readonly #choices: Choices;
  readonly #hasClock: boolean;

  constructor(timers: Timers, choices: Choices, hasClock: boolean) {
    this.#timers = timers;
    this.#choices = choices;
    this.#hasClock = hasClock;
  }

  /** Reads the record or, with `text`, replaces it. */
  ask(process: RefereeUser, { text, version }: { text?: string; version?: string }): void {
    let isOpen = true;
    const end = (outcome: RefereeOutcome): void => {
      if (!isOpen) return;
      isOpen = false;
      process.handleReferee(outcome);
    };
    process.after(ANSWER_MS_MAX, () => end({ failure: 'the referee does not answer' }));
    this.#carry(process, this.requestMsMax, () => {
      const isStored = text !== undefined && version === this.record?.version;
      if (isStored) this.record = { text, version: `${++this.writes}` };
      const record = isStored || text === undefined ? this.record : undefined;
      // Like Kubernetes, it tells only whole seconds.
      const wallMs = WALL_START_MS + Math.floor(this.#timers.elapsedMs / 1000) * 1000;
      const outcome = { record, wallMs: this.#hasClock ? wallMs : undefined };
      this.#carry(process, this.replyMsMax, () => process.run(() => end(outcome)));
    });
  }

  #carry({ machine }: RefereeUser, delayMsMax: number, arrive: () => void): void {
    for (const outage of this.outages) if (outage.includes(machine)) return;
    this.#timers.after(this.#choices.between(1, delayMsMax), arrive);
  }
}

/** As on a real network. */
const ANSWER_MS_MAX = 5000;
