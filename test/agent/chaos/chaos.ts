/**
 * Kills and pauses up to a third of twenty agents by a seeded script. In each rest between the
 * faults all member lists must become correct.
 *
 * The first five agents have no faults. Their memory and open descriptors are compared before the
 * first fault and after the last rest.
 */
import { AgentProcesses, pause } from './agent-processes.ts';
import { chaosScript } from './fault-script.ts';

export interface ChaosOptions {
  readonly agents: number;
  readonly seed: number;
  readonly rounds: number;
  /** Duration of the faults in a round. */
  readonly roundMs: number;
  /** Compares open descriptors, which takes two more minutes. */
  readonly handles: boolean;
  readonly say?: (line: string) => void;
}

export interface ChaosReport {
  readonly faults: number;
  /** For each round: ms until all member lists were correct, or the remaining errors. */
  readonly settled: readonly (number | readonly string[])[];
  /** Open descriptors of each agent without faults. */
  readonly handlesBefore: Handles;
  readonly handlesAfter: Handles;
  /**
   * Growth of memory of each agent without faults, in bytes per ten minutes, sorted. Empty if the
   * system does not show it.
   */
  readonly rssSlopes: readonly number[];
  /** Largest memory of the agents without faults at the end. */
  readonly rssBytesMax: number | undefined;
}

const SPARED = 5;
/** Time for all member lists to become correct. */
export const QUIET_MS_MAX = 30_000;
/** Idle connections close after a minute. */
const IDLE_STREAMS_MS = 70_000;
const SAMPLE_MS = 2000;

export async function chaos(options: ChaosOptions): Promise<ChaosReport> {
  const { rounds, roundMs, seed, say = () => {} } = options;
  const agents = await AgentProcesses.start(options.agents);
  try {
    const first = await agents.untilAgreed();
    if (typeof first !== 'number') throw new Error(`they never met: ${first.join(', ')}`);
    say(`${agents.count} agents met after ${Math.round(first)} ms`);
    const spared = agents.alive.slice(0, SPARED);
    const handles = (): Handles => spared.map((agent) => agents.handles(agent));
    if (options.handles) await pause(IDLE_STREAMS_MS);
    const handlesBefore = handles();
    const samples: Sample[] = [];
    const settled: (number | readonly string[])[] = [];
    let faults = 0;
    for (let round = 0; round < rounds; round++) {
      const shape = { agents: agents.count, spared: SPARED, lengthMs: roundMs };
      const script = chaosScript(seed + round, shape);
      faults += script.length;
      const sampling = setInterval(() => {
        const atMs = performance.now();
        samples.push({ atMs, bytes: spared.map((agent) => agents.rssBytes(agent) ?? Number.NaN) });
      }, SAMPLE_MS);
      await Promise.all(
        script.map(async ({ agent, atMs, forMs, what }) => {
          await pause(atMs);
          agents[what](agent);
          await pause(forMs);
          if (what === 'kill') agents.restart(agent);
          else agents.resume(agent);
        }),
      );
      clearInterval(sampling);
      const took = await agents.untilAgreed(QUIET_MS_MAX);
      settled.push(took);
      say(`round ${round + 1}: ${script.length} blows, then ${text(took)}`);
    }
    const handlesAfter = options.handles ? await steady(handles, handlesBefore) : handles();
    const sizes = spared.map((agent) => agents.rssBytes(agent) ?? Number.NaN);
    const rssBytesMax = known(Math.max(...sizes));
    const rssSlopes = slopes(samples);
    return { faults, settled, handlesBefore, handlesAfter, rssSlopes, rssBytesMax };
  } finally {
    await agents.close();
  }
}

/** Reads until the values are equal to `wanted`, or until idle connections have closed. */
async function steady(read: () => Handles, wanted: Handles): Promise<Handles> {
  const endMs = performance.now() + IDLE_STREAMS_MS;
  for (;;) {
    const seen = read();
    if (String(seen) === String(wanted) || performance.now() > endMs) return seen;
    await pause(500);
  }
}

type Handles = readonly (number | undefined)[];

interface Sample {
  readonly atMs: number;
  readonly bytes: readonly number[];
}

const TEN_MINUTES_MS = 600_000;
/** In this time memory grows because V8 compiles code and histories fill. */
const WARM_SHARE = 1 / 3;

/** Growth by least squares over an agent's samples after the warm-up. */
function slopes(all: readonly Sample[]): number[] {
  const samples = all.slice(Math.floor(all.length * WARM_SHARE));
  const meanAt = mean(samples.map(({ atMs }) => atMs));
  const each = (samples[0]?.bytes ?? []).map((_, agent) => {
    const meanBytes = mean(samples.map(({ bytes }) => bytes[agent]!));
    let product = 0;
    let square = 0;
    for (const { atMs, bytes } of samples) {
      product += (atMs - meanAt) * (bytes[agent]! - meanBytes);
      square += (atMs - meanAt) ** 2;
    }
    return (product / square) * TEN_MINUTES_MS;
  });
  return each.filter(Number.isFinite).sort((a, b) => a - b);
}

function mean(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / values.length;
}

function known(value: number): number | undefined {
  return Number.isFinite(value) ? value : undefined;
}

function text(settled: number | readonly string[]): string {
  return typeof settled === 'number'
    ? `all views right after ${Math.round(settled)} ms`
    : `still wrong: ${settled.join(', ')}`;
}
