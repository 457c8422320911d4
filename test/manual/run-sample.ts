import type { AppProcess } from '../support/app-process.ts';
import { evaluate, EVALUATOR } from './evaluate.ts';
import type { Sample } from './samples.ts';

/** Starts a member for `evaluate`, and resolves when the sample has run to its end. */
export async function runSample(
  sample: Sample,
  options: Parameters<Sample['start']>[0] = {},
): Promise<AppProcess> {
  const app = sample.start({ ...options, after: `await cluster.synced; ${EVALUATOR}` });
  await evaluate(app, 'true');
  return app;
}
