import { mean } from '../../statistics.ts';
import type { ConvergeResult } from '../../membership/converge.ts';
import type { SimTexts } from './english.ts';
import { numberText } from './results.ts';

/** Says what the table means, with numbers for two sizes, for loss and for the other mode. */
export function convergeSummary(results: readonly ConvergeResult[], texts: SimTexts): string {
  const { mode } = results[0]!;
  const sizes = [...new Set(results.map(({ nodes }) => nodes))];
  const losses = [...new Set(results.map(({ loss }) => loss))];
  const nodes = sizes.at(-1)!;
  const fewer = sizes.find((size) => size * 10 === nodes) ?? sizes[0]!;
  const fanout = results.some((result) => result.fanout === 3) ? 3 : results[0]!.fanout;
  const roundsWith = (setting: Partial<ConvergeResult>): string => {
    const wanted = { mode, nodes, fanout, loss: losses[0]!, ...setting };
    const runs = results.filter((result) =>
      Object.entries(wanted).every(([key, value]) => result[key as keyof ConvergeResult] === value),
    );
    return numberText(mean(runs.map(({ rounds }) => rounds ?? Number.NaN)), 1) ?? '> 240';
  };
  const loss = losses.at(-1)!;
  const hasModes = results.some((result) => result.mode !== mode);
  return texts.converge.summary({
    fanout,
    small: { nodes: fewer, rounds: roundsWith({ nodes: fewer }) },
    large: sizes.length > 1 ? { nodes, rounds: roundsWith({}) } : undefined,
    lossy:
      losses.length > 1
        ? { percent: texts.percent(loss), rounds: roundsWith({ loss }) }
        : undefined,
    pushPull: hasModes ? roundsWith({ mode: 'push-pull' }) : undefined,
  });
}
