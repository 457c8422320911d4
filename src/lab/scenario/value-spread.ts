import type {
  GivenCommand,
  ObservedHost,
  ObservedRun,
} from '../../sim/scenario/scenario-design.ts';
import type { OwnEvent, OwnProtocol } from '../own/own-protocol.ts';
import { finite, type ChangeSpread } from '../measures/change-spread.ts';
import type { SpreadTracker } from '../measures/spread-tracker.ts';
import type { Scenario } from '../../sim/scenario/scenario.ts';
import { keyAndValue } from '../own/own-run.ts';
import { median, sorted } from '../basics/statistics.ts';

interface Write {
  readonly writer: number;
  readonly json: string;
  readonly spread: ChangeSpread;
}

/** Follows each write to a user's file, until all nodes show it or its writer shows another. */
export class ValueSpread {
  readonly #tracker: SpreadTracker;
  readonly #writes = new Map<string, Write[]>();
  readonly #spreads: { readonly spread: ChangeSpread; readonly atMs: number }[] = [];
  readonly #run: ObservedRun;
  #showsWritten = false;
  #showsOther = false;
  #combines = false;

  constructor(run: ObservedRun, tracker: SpreadTracker, { faults }: Scenario) {
    this.#run = run;
    this.#tracker = tracker;
    const written = new Set(faults.map((fault) => 'argument' in fault && fault.argument));
    run.on(({ index }, emitted) => {
      const event = emitted as OwnEvent;
      if (!('change' in event) || event.change.type !== 'values') return;
      const { key, value } = event.change;
      const shown: unknown = JSON.parse(value ?? 'null');
      if (typeof shown === 'string' && written.has(`${key}=${shown}`)) this.#showsWritten = true;
      else if (shown !== null) {
        this.#showsOther = true;
        this.#combines ||= this.#writes.has(key) && event.change.from !== undefined;
      }
      for (const { json, spread, writer } of this.#writes.get(key) ?? []) {
        if (value === json) spread.setInformed(index, true, run.elapsedMs);
        else if (index === writer && value !== undefined) spread.remove();
      }
    });
  }

  /** False for counters, sets and the like, whose values do not show if a write has arrived. */
  get isMeasurable(): boolean {
    return !this.#combines && (this.#showsWritten || !this.#showsOther);
  }

  /** The time until a write has reached all nodes. Overwritten ones do not count. */
  get latencies(): Record<string, number | null> {
    const counted = this.#spreads.filter(({ spread }) => spread.ending !== 'removed');
    if (counted.length === 0 || !this.isMeasurable) return {};
    const times = sorted(counted.map(({ spread }) => spread.allKnowMs ?? Infinity));
    // A write that is still spreading could yet turn out faster than the median.
    const isCutShort = counted.some(
      ({ atMs, spread }) => !spread.isComplete && this.#run.elapsedMs - atMs < median(times),
    );
    return {
      writeLatencyMedianMs: isCutShort ? null : finite(median(times)),
      writeLatencyMaxMs: finite(times.at(-1)!),
    };
  }

  handleCommand({ index }: ObservedHost, { argument, command }: GivenCommand): void {
    const [key, value] = keyAndValue(argument);
    const json = JSON.stringify(value);
    const spread = this.#tracker.follow(
      command === 'write' ? 'value' : 'map',
      index,
      ({ protocol }) => (protocol as OwnProtocol).node.tables?.values?.rows.get(key) === json,
    );
    this.#spreads.push({ spread, atMs: this.#run.elapsedMs });
    const open = this.#writes.get(key)?.filter((write) => !write.spread.isComplete) ?? [];
    this.#writes.set(key, [...open, { writer: index, json, spread }]);
  }
}
