/** Large simulated clusters in which many members change at once, and one crashes meanwhile. */
import type { ChangeName } from '../../src/lab/studies/burst/burst-setting.ts';
import { burst } from '../../src/lab/studies/burst/burst.ts';
import { count, seconds, type BenchOptions, type Measurement } from '../support/measurement.ts';

interface Case {
  readonly text: string;
  readonly change: ChangeName;
  readonly nodes: number;
  /** Share of the members that change, unless it's the default of `sim burst`. */
  readonly share?: number;
}

const CASES: readonly Case[] = [
  { nodes: 1000, change: 'tags', text: 'all change a tag' },
  { nodes: 1000, change: 'merge', text: 'two halves merge' },
  { nodes: 1000, change: 'restart', text: 'a one-minute rolling restart ends' },
  { nodes: 1000, change: 'start', text: 'all start through one seed' },
  { nodes: 1000, change: 'outage', text: 'a third lose power' },
  { nodes: 2000, change: 'merge', share: 0.005, text: 'ten return from a partition' },
  { nodes: 3000, change: 'start', text: 'all start through one seed' },
  { nodes: 10_000, change: 'tags', share: 0.1, text: 'a tenth change a tag' },
];

export function* bursts({ quick }: BenchOptions): Iterable<Measurement> {
  for (const { text, change, share, nodes: size } of CASES) {
    const nodes = quick ? size / 10 : size;
    const changing = share === undefined ? {} : { count: share * nodes };
    const result = burst({ change, nodes, ...changing, loss: 0.01, seed: 1 });
    const columns = [
      `lists agree: ${timeText(result.agreedMs)}`,
      `crash known: ${timeText(result.crashKnownMs)}`,
      `mean traffic: ${(result.bytesPerNode / 1e6).toFixed(1)} MB`,
      `busiest member: ${(result.busiestBytes / 1e6).toFixed(1)} MB`,
      `false failures: ${count(result.falseFailures)}`,
    ];
    yield {
      what: `${count(nodes)} members: ${text}`,
      on: `${result.tagBytes} B of tags, 1 % loss, 1 run`,
      measured: columns.join('; '),
      target: 'agreement, no false failure',
      met: result.finished && result.falseFailures === 0,
    };
  }
}

function timeText(ms: number | null): string {
  return ms === null ? 'not finished' : seconds(ms, 1);
}
