import { dataHealing, eventsHealing, spreadEvents } from '../../src/entries/lab.ts';
import type {
  DataHealingOptions,
  EventsHealingOptions,
  EventsHealingResult,
} from '../../src/entries/lab.ts';
import { count, seconds, type BenchOptions, type Measurement } from '../support/measurement.ts';

/** Ten of a thousand nodes publish while a part of the cluster fails. */
export function* eventHealing(options: BenchOptions): Iterable<Measurement> {
  yield* undisturbed(options);
  yield* healed('20 % crash', { trouble: 'crash' }, options);
  yield* healed('20 % crash, 10 % loss', { trouble: 'crash', loss: 0.1 }, options);
  yield* healed('partition in halves for 60 s', { trouble: 'cut' }, options);
  yield* agreed('20 % crash with writes', 'crash', options);
  yield* agreed('partition of 60 s with writes on both sides', 'cut', options);
}

function* undisturbed(options: BenchOptions): Iterable<Measurement> {
  const nodes = nodesOf(options);
  const of = { nodes, seed: 1, origins: ORIGINS, events: 2000, intervalMs: 50 };
  const { copiesAfterFirst, copiesPerNode, disordered, floodingMs, gaps, lastMs, lost } =
    spreadEvents(of);
  const on = `N = ${count(nodes)}, ${ORIGINS} publishers, 2,000 events of 200 B, 20/s`;
  yield {
    what: 'undisturbed: copies of each payload per node, with the first floods (without)',
    on,
    measured: `${copiesPerNode.toFixed(3)} (${copiesAfterFirst.toFixed(3)})`,
    target: '≤ 1.05',
    met: copiesPerNode <= 1.05,
  };
  yield {
    what: 'undisturbed: last node to receive an event, relative to flooding',
    on,
    measured: `${(lastMs / floodingMs).toFixed(2)} × ${floodingMs.toFixed(0)} ms`,
    target: '≤ 1.2 ×',
    met: lastMs <= 1.2 * floodingMs,
  };
  yield {
    what: 'undisturbed: events lost, out of order or repeated; gaps',
    on,
    measured: `${lost}, ${disordered}, ${gaps}`,
    target: '0',
    met: lost + disordered + gaps === 0,
  };
}

function* healed(
  what: string,
  of: Pick<EventsHealingOptions, 'trouble' | 'loss'>,
  options: BenchOptions,
): Iterable<Measurement> {
  const nodes = nodesOf(options);
  const result = eventsHealing({ ...of, nodes, origins: ORIGINS, seed: 1 });
  const on =
    `N = ${count(nodes)}, ${ORIGINS} publishers on all sides, ${count(result.events)} events ` +
    'of 200 B, 10/s';
  yield wrong(what, on, result);
  yield {
    what: `${what}: until the last node has all earlier events`,
    on,
    measured: seconds(result.caughtUpMs),
    target: '–',
  };
  yield {
    what: `${what}: later events, slowest delivery; 20 s later`,
    on,
    measured: `${seconds(result.laterMsMax)}; ${seconds(result.settledMsMax)}`,
    target: '–',
  };
  yield {
    what: `${what}: copies of each payload per node; bytes in all`,
    on,
    measured: `${result.copiesPerDelivery.toFixed(2)}; ${count(result.bytesPerDelivery)} B`,
    target: '–',
  };
  yield {
    what: `${what}: transmit-limited gossip: events lost`,
    on,
    measured: `${count(result.gossipLost)} of ${count(result.due)}`,
    target: '–',
  };
}

function wrong(what: string, on: string, result: EventsHealingResult): Measurement {
  const { again, disordered, gaps, halfTold, lost } = result;
  return {
    what: `${what}: events of live publishers lost, out of order, repeated; gaps (of crashed ones)`,
    on,
    measured: `${lost}, ${disordered}, ${again}; ${gaps} (${halfTold})`,
    target: '0',
    met: lost + disordered + again + gaps === 0,
  };
}

/** One run for each fault, because a thousand nodes take minutes and gigabytes. */
function* agreed(
  what: string,
  trouble: DataHealingOptions['trouble'],
  options: BenchOptions,
): Iterable<Measurement> {
  const nodes = nodesOf(options);
  const { agreedMs, bytes } = dataHealing({ nodes, trouble, writes: 200, seed: 1, calm: false });
  const on = `N = ${count(nodes)}, 200 writes in a minute`;
  yield {
    what: `${what}: until all data agree; bytes received by each node`,
    on,
    measured: `${agreedMs === null ? 'never' : seconds(agreedMs)}; ${count(bytes / nodes)} B`,
    target: trouble === 'cut' ? '≤ 30 s' : '≤ 10 s',
    met: agreedMs !== null && agreedMs <= (trouble === 'cut' ? 30_000 : 10_000),
  };
}

function nodesOf({ quick }: BenchOptions): number {
  return quick ? 100 : 1000;
}

const ORIGINS = 10;
