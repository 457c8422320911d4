import { RunningNodes } from '../../sim/scenario/running-nodes.ts';
import type { ObservedRun } from '../../sim/scenario/scenario-design.ts';
import { nodesOf } from '../../sim/scenario/scenario-nodes.ts';
import type { Scenario } from '../../sim/scenario/scenario.ts';

/** Counts the instances that their protocol shuts down although the timeline keeps them running. */
export class StoppedNodes {
  count = 0;

  constructor(run: ObservedRun, scenario: Scenario) {
    const planned = new RunningNodes(nodesOf(scenario));
    for (const fault of scenario.faults) planned.add(fault);
    run.on(({ name }, event) => {
      const { type } = event as { readonly type: string };
      // The clock can be a rounding error behind the time of a command to leave.
      if (type === 'stopped' && planned.has(name, run.elapsedMs + 1e-6)) this.count++;
    });
  }
}
