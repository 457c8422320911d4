import { expect, test } from 'vitest';
import { detect } from '../studies/membership/detect.ts';
import { openTrial, type Trial, type TrialOptions } from '../designs/trial.ts';

const tuning = {
  mode: 'push',
  fanout: 1,
  heartbeat: { failureTimeoutMs: 1000, cleanupTimeoutMs: 2000 },
} as const;

/** Reads the member lists to find when a survivor last had the victim as a live member. */
function run(seed: number, loss: number): { allDeadMs: number | null; listedMs: number } {
  let listedMs = 0;
  const open = (options: TrialOptions): Trial => {
    const trial = openTrial(options);
    const apply = trial.apply.bind(trial);
    trial.apply = (fault) => {
      apply(fault);
      const victim = (fault as { node: string }).node;
      const isListed = (): boolean =>
        [0, 1, 2]
          .flatMap((node) => (trial.nameOf(node) === victim ? [] : [...trial.members(node)]))
          .some(({ name, status }) => name === victim && status !== 'dead');
      for (let ms = 1; ms < 8000; ms += 20)
        trial.at(trial.elapsedMs + ms, () => void (isListed() && (listedMs = ms)));
    };
    return trial;
  };
  const setting = { design: 'heartbeat', nodes: 3, crash: 1, beforeMs: 5000 } as const;
  const { allDeadMs } = detect({ ...setting, loss, seed, tuning, open });
  return { allDeadMs, listedMs };
}

test.for([0.3, 0.9])('false deaths before a crash count as knowing, at loss %d', (loss) => {
  for (let seed = 1; seed <= 20; seed++) {
    const { allDeadMs, listedMs } = run(seed, loss);
    expect(Math.abs((allDeadMs ?? Infinity) - listedMs)).toBeLessThanOrEqual(20);
  }
});
