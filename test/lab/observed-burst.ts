/** Runs a burst while a test watches its simulation. */
import { vi } from 'vitest';
import { Simulation } from '../../src/sim/simulation.ts';
import type { HearsaySimulation } from '../../src/lab/designs/hearsay/hearsay-simulation.ts';
import type { BurstOptions } from '../../src/lab/studies/burst/burst-setting.ts';
import { burst } from '../../src/lab/studies/burst/burst.ts';

/** Runs a burst, and passes its simulation to `observe` just before the change. */
export function observedBurst(
  options: BurstOptions,
  observe: (simulation: HearsaySimulation) => void,
) {
  const spy = vi.spyOn(Simulation.prototype, 'measureTraffic');
  spy.mockImplementation(function (this: HearsaySimulation) {
    spy.mockRestore();
    observe(this);
    return this.measureTraffic();
  });
  return burst(options);
}
