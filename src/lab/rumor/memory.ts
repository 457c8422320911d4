import type { RumorOptions } from './rumor.ts';
import { StopProgress } from './stop-progress.ts';
import { stopRule } from '../../systems/rumor/stop-rule.ts';

const MESSAGE_BYTES = 8;

/** Predicts the memory that nodes and messages need at the peak of a run, in bytes. */
export function rumorBytes(options: RumorOptions): number {
  const { mode, fanout, nodes, latency } = options;
  const rule = stopRule(options.stop, options.k);
  const stopBytes = rule.name === 'none' ? 0 : StopProgress.nodeBytes;
  if (latency === undefined) return nodes * stopBytes;
  // A request causes a transmission, and that a reply for the rule.
  const steps = (mode === 'push' ? 1 : 2) + (rule.needsFeedback ? 1 : 0);
  const roundsOnTheWay = (steps * (latency[0] + latency[1])) / 2;
  // At the start of a round its messages join those of earlier rounds.
  const messages = fanout * (1 + Math.max(0, roundsOnTheWay - 0.5));
  return nodes * (1 + stopBytes + MESSAGE_BYTES * messages);
}
