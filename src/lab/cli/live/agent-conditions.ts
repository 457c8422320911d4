import type { Scenario, ScenarioFault } from '../../../sim/scenario/scenario.ts';
import { nodesOf } from '../../../sim/scenario/scenario-nodes.ts';

/**
 * Returns the scenario as agents run it: they encrypt, and exchange state from their start. If
 * there are events, they also listen to them. Simulated nodes begin with the first entry or event.
 */
export function withAgentConditions(scenario: Scenario): Scenario {
  const { faults } = scenario;
  const starts = [
    ...nodesOf(scenario).map(({ atMs = 0, name }) => ({ atMs, node: name })),
    ...faults.filter((fault) => fault.type === 'restart'),
  ];
  const commands = hasEvents(scenario) ? ['sync', 'listen'] : ['sync'];
  const added = starts.flatMap(({ atMs, node }) =>
    commands.map((command): ScenarioFault => ({ atMs, type: 'command', node, command })),
  );
  return { ...scenario, security: true, faults: [...faults, ...added] };
}

/** True if a node publishes an event. */
export function hasEvents({ faults }: Scenario): boolean {
  return faults.some((fault) => fault.type === 'command' && fault.command.startsWith('publish'));
}
