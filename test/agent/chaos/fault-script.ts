/** A random list of faults for a cluster of agents. Equal seeds give equal lists. */
import { Xoshiro128 } from '../../../src/core/index.ts';

export interface ProcessFault {
  readonly atMs: number;
  /** Index of the agent. */
  readonly agent: number;
  /** `kill`: SIGKILL, then a restart. `stop`: SIGSTOP, then SIGCONT. */
  readonly what: 'kill' | 'stop';
  readonly forMs: number;
}

/** Maximum fraction of agents with a fault at the same time. */
const DOWN_SHARE_MAX = 1 / 3;

/**
 * Faults for the agents from `spared` to `agents` − 1 within `lengthMs`. An agent has one fault at
 * a time. Most end before the suspicion timeout, some later.
 */
export function chaosScript(
  seed: number,
  { agents, spared, lengthMs }: { agents: number; spared: number; lengthMs: number },
): ProcessFault[] {
  const random = new Xoshiro128(seed, 'chaos');
  const upAt = new Map<number, number>();
  const faults: ProcessFault[] = [];
  for (let atMs = 0; atMs < lengthMs; atMs += 200 + random.below(3000)) {
    const agent = spared + random.below(agents - spared);
    const down = [...upAt.values()].filter((at) => at > atMs).length;
    if ((upAt.get(agent) ?? 0) > atMs || down >= agents * DOWN_SHARE_MAX) continue;
    const what = random.below(5) < 3 ? 'kill' : 'stop';
    const lasting = random.below(4) === 0 ? 20_000 : 3000;
    const forMs = Math.min(100 + random.below(lasting), lengthMs - atMs);
    upAt.set(agent, atMs + forMs + START_MS);
    faults.push({ atMs, agent, what, forMs });
  }
  return faults;
}

/** Minimum time between two faults of an agent, because a restart is slow. */
const START_MS = 3000;
