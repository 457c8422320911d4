/**
 * Anti-entropy as the backup of a rumor that has died out (Demers et al. 1987). In each round,
 * every node compares its state with one random contact, and the one that lacks the news gets it.
 * A comparison counts as one message, because it is needed even if nothing is missing.
 */
import { Xoshiro128 } from '../../../core/index.ts';
import { binomial, cellsHit } from './random-counts.ts';
import { contactLimit, type RumorRun, type RumorSimulationOptions } from './rumor-simulation.ts';

/** Continues a finished run for some rounds. Too few of them leave nodes without the news. */
export function repaired(
  run: RumorRun,
  model: RumorSimulationOptions,
  rounds: number,
  seed: number,
): RumorRun {
  const { loss, nodes } = model;
  const random = new Xoshiro128(seed, 'anti-entropy');
  // The news travels only after a comparison, so both messages must arrive.
  const limit = contactLimit(model) / (1 - loss);
  const known = [...run.known];
  let { lastTold } = run;
  for (let round = 0; round < rounds; round++) {
    const informed = known.at(-1)!;
    const pushed = cellsHit(nodes - informed, limit, informed, random);
    const pulled = binomial(nodes - informed - pushed, Math.min(1, informed / limit), random);
    if (pushed + pulled > 0) lastTold = known.length;
    known.push(informed + pushed + pulled);
  }
  return {
    rounds: run.rounds + rounds,
    lastTold,
    residue: (nodes - known.at(-1)!) / nodes,
    messages: run.messages + rounds * nodes,
    known,
  };
}
