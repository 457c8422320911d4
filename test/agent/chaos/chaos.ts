/**
 * Kills and pauses up to a third of twenty agents by a seeded script. In each rest between the
 * faults all member lists must become correct.
 *
 * The first five agents have no faults. Their open descriptors are compared before the
 * first fault and after the last rest.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { AgentProcesses } from './agent-processes.ts';
import { chaosScript } from './fault-script.ts';

export interface ChaosOptions {
  readonly agents: number;
  readonly seed: number;
  readonly rounds: number;
  /** Duration of the faults in a round. */
  readonly roundMs: number;
  /** Compares open descriptors, which takes two more minutes. */
  readonly handles: boolean;
}

export interface ChaosReport {
  readonly faults: number;
  /** For each round: ms until all member lists were correct, or the remaining errors. */
  readonly settled: readonly (number | readonly string[])[];
  /** Open descriptors of each agent without faults. */
  readonly handlesBefore: Handles;
  readonly handlesAfter: Handles;
}

const SPARED = 5;
/** Time for all member lists to become correct. */
export const QUIET_MS_MAX = 30_000;
/** Idle connections close after a minute. */
const IDLE_STREAMS_MS = 70_000;

export async function chaos(options: ChaosOptions): Promise<ChaosReport> {
  const { rounds, roundMs, seed } = options;
  const agents = await AgentProcesses.start(options.agents);
  try {
    const first = await agents.untilAgreed();
    if (typeof first !== 'number') throw new Error(`they never met: ${first.join(', ')}`);
    const spared = agents.alive.slice(0, SPARED);
    const handles = (): Handles => spared.map((agent) => agents.handles(agent));
    if (options.handles) await pause(IDLE_STREAMS_MS);
    const handlesBefore = handles();
    const settled: (number | readonly string[])[] = [];
    let faults = 0;
    for (let round = 0; round < rounds; round++) {
      const shape = { agents: agents.count, spared: SPARED, lengthMs: roundMs };
      const script = chaosScript(seed + round, shape);
      faults += script.length;
      await Promise.all(
        script.map(async ({ agent, atMs, forMs, what }) => {
          await pause(atMs);
          agents[what](agent);
          await pause(forMs);
          if (what === 'kill') agents.restart(agent);
          else agents.resume(agent);
        }),
      );
      settled.push(await agents.untilAgreed(QUIET_MS_MAX));
    }
    const handlesAfter = options.handles ? await steady(handles, handlesBefore) : handles();
    return { faults, settled, handlesBefore, handlesAfter };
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
