import type { PageChoice } from '../../../src/lab/own/shown-scenario.ts';
import type { ScenarioFault } from '../../../src/sim/scenario/scenario.ts';

/**
 * Splits the chosen faults into those that can happen and the rest. A fault can't happen on a node
 * that the cluster lacks, and a node that is down can't crash or write.
 */
export function fitFaults({
  faults = [],
  nodes = Infinity,
}: PageChoice): Record<'kept' | 'skipped', ScenarioFault[]> {
  const down = new Set<string>();
  const fits = (fault: ScenarioFault): boolean => {
    const node = ('node' in fault && fault.node) || '';
    const names = 'groups' in fault ? fault.groups.flat() : [node];
    if (names.some((name) => Number(name.slice(1)) >= nodes)) return false;
    if (down.has(node) && (fault.type === 'crash' || fault.type === 'command')) return false;
    if (fault.type === 'crash' || fault.type === 'power-off') down.add(node);
    if (fault.type === 'restart') down.delete(node);
    return true;
  };
  const { kept = [], skipped = [] } = Object.groupBy(
    faults.toSorted((a, b) => a.atMs - b.atMs),
    (fault) => (fits(fault) ? 'kept' : 'skipped'),
  );
  return { kept, skipped };
}
