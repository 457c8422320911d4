import { Command } from 'commander';
import { expect, test, vi } from 'vitest';
import { SCENARIO_DESIGNS } from '../../entries/lab.ts';
import { parseScenario } from '../../entries/sim.ts';
import { measureRuns } from './measure-runs.ts';

test('a run that needs more memory than is free is refused with the figure', () => {
  const free = vi.spyOn(process, 'availableMemory').mockReturnValue(1e9);
  const command = new Command().exitOverride().configureOutput({ writeErr: () => {} });
  const scenario = parseScenario({ nodes: 10_000 }, SCENARIO_DESIGNS);
  const run = (): unknown => measureRuns(command, [scenario], 1, 'fewer');
  expect(run).toThrow(/--nodes: .* \d\d\.\d GB.* 1\.0 GB/);
  free.mockRestore();
});
