import type { Language } from '../../../cli/text/language.ts';
import { runAll, usableWorkers, type Batch, type PoolWork } from '../../pool/run-all.ts';
import { announceTime, forecast } from '../progress/check-cost.ts';
import { Progress } from '../progress/progress.ts';
import type { Remedy } from '../text/progress-texts.ts';

interface MeasureOptions<R> {
  readonly lang: Language;
  readonly workers: number;
  /** Without it, there is no estimate, which would mislead if more work follows. */
  readonly remedy?: Remedy;
  readonly signal?: AbortSignal;
  readonly onResult?: (result: R, index: number) => void;
}

/** Does the work on all cores, with an estimate and a progress bar. */
export async function measureRuns<I, R>(
  work: PoolWork<I, R>,
  options: MeasureOptions<R>,
): Promise<R[]> {
  const { lang, onResult, remedy, signal } = options;
  const workers = usableWorkers(work, options.workers);
  const costs = work.inputs.map((input) => work.cost(input).ms);
  const totalMs = costs.reduce((a, b) => a + b, 0);
  const progress = new Progress(lang, costs.length, 'runs', totalMs);
  const begin = forecast(totalMs, (ms) => {
    if (remedy !== undefined) announceTime(lang, ms / workers, workers, remedy);
  });
  const onStart = ({ ms, start }: Batch): ((results: readonly R[]) => void) => {
    const end = begin(ms);
    return (results) => {
      end();
      for (const [i, result] of results.entries()) {
        progress.step('', costs[start + i]);
        onResult?.(result, start + i);
      }
    };
  };
  return runAll(work, { workers, signal, onStart }).finally(() => progress.clear());
}
