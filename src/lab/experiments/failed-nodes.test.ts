import { expect, test } from 'vitest';
import { openTrial, type Trial, type TrialOptions } from '../designs/trial.ts';
import { converge } from '../studies/membership/converge.ts';
import { rumor } from '../studies/rumor/rumor.ts';

test.for([undefined, [0.1, 0.2] as const])(
  'a push to a failed node is like a lost one: %j',
  (latency) => {
    const push = { mode: 'push', fanout: 1, stop: 'none', runs: 300, seed: 1, latency } as const;
    const failed = rumor({ ...push, nodes: 200, failed: 0.5 });
    const lossy = rumor({ ...push, nodes: 100, loss: 0.5 });
    expect(failed.residueMean).toBe(0);
    expect(failed.roundsMean / lossy.roundsMean).toBeCloseTo(1, 1);
  },
);

test('survivors find each other, later than they would without the failed nodes', () => {
  let trial!: Trial;
  const open = (options: TrialOptions) => (trial = openTrial(options));
  const setting = { design: 'heartbeat', mode: 'push', fanout: 2, loss: 0, seed: 1 } as const;
  const { timeMs } = converge({ ...setting, nodes: 60, failed: 0.75, open });
  expect(timeMs).toBeGreaterThan(converge({ ...setting, nodes: 15 }).timeMs!);
  for (let node = 0; node < 15; node++)
    expect([...trial.members(node)].filter(({ name }) => trial.nodeOf(name) < 15)).toHaveLength(15);
});
