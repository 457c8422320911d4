import type {
  GivenCommand,
  ObservedHost,
  ObservedRun,
} from '../../sim/scenario/scenario-design.ts';
import type { OwnEvent, OwnProtocol } from '../own/own-protocol.ts';
import type { ChangeSpread } from './change-spread.ts';
import type { SpreadTracker } from './spread-tracker.ts';

interface Write {
  readonly writer: number;
  readonly json: string;
  readonly spread: ChangeSpread;
}

/** Follows each write to a user's file, until all nodes show it or its writer shows another. */
export class ValueSpread {
  readonly #tracker: SpreadTracker;
  readonly #writes = new Map<string, Write[]>();

  constructor(run: ObservedRun, tracker: SpreadTracker) {
    this.#tracker = tracker;
    run.on(({ index }, emitted) => {
      const event = emitted as OwnEvent;
      if (!('change' in event) || event.change.type !== 'values') return;
      const { key, value } = event.change;
      for (const { json, spread, writer } of this.#writes.get(key) ?? []) {
        if (value === json) spread.setInformed(index, true, run.elapsedMs);
        else if (index === writer && value !== undefined) spread.isOver = true;
      }
    });
  }

  handleCommand({ index }: ObservedHost, { argument = '', command }: GivenCommand): void {
    const key = argument.split('=', 1)[0]!;
    const json = JSON.stringify(argument.slice(key.length + 1));
    const spread = this.#tracker.follow(
      command === 'write' ? 'value' : 'map',
      index,
      ({ protocol }) => (protocol as OwnProtocol).node.tables.values.get(key) === json,
    );
    const open = this.#writes.get(key)?.filter((write) => !write.spread.isComplete) ?? [];
    this.#writes.set(key, [...open, { writer: index, json, spread }]);
  }
}
