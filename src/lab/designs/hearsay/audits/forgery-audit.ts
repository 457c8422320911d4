/** Checks that no program sees the data of the command `forge`. */
import type { Checker } from '../../../../sim/checkers/checker.ts';
import { FORGED } from '../forgeries.ts';
import type { HearsaySimulation } from '../hearsay-simulation.ts';
import { ViolationBuffer } from './violation-buffer.ts';

export function auditForgeries(simulation: HearsaySimulation): Checker {
  const violations = new ViolationBuffer();
  simulation.on(({ name: node }, event) => {
    const isForged =
      ('member' in event && FORGED in event.member.tags) ||
      ('key' in event && event.key === FORGED) ||
      (event.type === 'query-received' && event.name === FORGED);
    if (isForged) violations.add({ node }, `it accepted forged data: ${event.type}`);
  });
  return { name: 'no-forgery', observe: (_, report) => violations.flush(report) };
}
