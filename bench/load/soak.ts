/** Four members that all publish at the full rate for ten minutes, without a break. */
import { setTimeout as sleep } from 'node:timers/promises';
import { count, type BenchOptions, type Measurement } from '../support/measurement.ts';
import { LoadCluster } from './load-cluster.ts';
import { rounded } from './rounds.ts';
import { WORKS } from './works.ts';

const PROCESSES = 4;
const SAMPLES = 10;
/** Memory is flat if its peak in the second half is at most this multiple of that in the first. */
const GROWTH_MAX = 1.1;

export async function* soak(options: BenchOptions): AsyncIterable<Measurement> {
  const { quick, seconds = quick ? 60 : 600 } = options;
  const cluster = new LoadCluster('hearsay', WORKS['all-publish']);
  try {
    await cluster.start(PROCESSES);
    const saveProfiles = await cluster.profile(options.profile, 'soak');
    yield* samples(cluster, seconds);
    await saveProfiles();
  } finally {
    await cluster.stop();
  }
}

async function* samples(cluster: LoadCluster, seconds: number): AsyncIterable<Measurement> {
  const startMs = performance.now();
  const round = cluster.round(seconds);
  const rssBytes: number[] = [];
  let hasStalled = false;
  let last = { atMs: startMs, sent: 0 };
  for (let sample = 1; sample <= SAMPLES; sample++) {
    const dueSeconds = (seconds * sample) / SAMPLES;
    const isLast = sample === SAMPLES;
    // The last sample waits for the end of the round, so that it counts every event.
    if (isLast) await round;
    else await Promise.race([round, sleep(startMs + dueSeconds * 1000 - performance.now())]);
    const { sent, inGaps, skipped, repeated, suspicions } = await cluster.counts();
    const atMs = performance.now();
    const memory = await cluster.memory();
    rssBytes.push(memory.rssBytes);
    const columns = [
      `events/s: ${rounded((1000 * (sent - last.sent)) / (atMs - last.atMs))}`,
      `RSS: ${count(memory.rssBytes / 1e6)} MB`,
      `in use: ${count(memory.heldBytes / 1e6)} MB`,
      `in gaps: ${count(inGaps)}`,
      `skipped or repeated: ${count(skipped + repeated)}`,
      `suspicions: ${count(suspicions)}`,
    ];
    hasStalled ||= sent === last.sent;
    last = { atMs, sent };
    const isFlat =
      Math.max(...rssBytes) <= GROWTH_MAX * Math.max(...rssBytes.slice(0, SAMPLES / 2));
    yield {
      what: `${rounded(dueSeconds)} s`,
      on: `${PROCESSES} processes`,
      measured: columns.join('; '),
      target: isLast ? 'no stall, flat memory, 0, 0, 0' : '–',
      met: isLast
        ? !hasStalled && isFlat && inGaps + skipped + repeated + suspicions === 0
        : undefined,
    };
  }
}
