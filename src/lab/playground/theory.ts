import { expectedCurve } from '../studies/rumor/expected-curve.ts';
import { latencyOf, roomOf, spreadingRounds, type PlaygroundSettings } from './settings.ts';

/** Number of nodes that know in theory, at the start and after each `stepMs`. */
export interface TheoryCurve {
  readonly stepMs: number;
  readonly known: readonly number[];
}

/** The expected curve of the news. There is none for `members`, or if nodes stop by chance. */
export function theoryCurve(settings: PlaygroundSettings): TheoryCurve | undefined {
  const { fanout, intervalMs, loss, mode, nodes, question } = settings;
  const roundsMax = spreadingRounds(settings);
  if (question === 'members' || roundsMax === undefined) return undefined;
  const { minMs, maxMs } = latencyOf(settings);
  const { known, stepsPerRound } = expectedCurve({
    mode,
    fanout,
    nodes,
    roundsMax,
    loss,
    room: roomOf(settings),
    latency: [minMs / intervalMs, maxMs / intervalMs],
  });
  return { stepMs: intervalMs / stepsPerRound, known };
}
