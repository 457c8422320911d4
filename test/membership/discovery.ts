import type { Report } from '../../src/membership/discovery/report.ts';
import type { DiscoveryPlan } from '../../src/membership/joining/discovery.ts';
import type { IsolatedNode } from '../support/isolated-node.ts';

/** Passes the node a report of its only source. Returns its address table. */
export function report(world: IsolatedNode, seen: Partial<Report>, plan?: Partial<DiscoveryPlan>) {
  return world.command((node, env) => {
    if (node.candidates === undefined)
      node.startDiscovery(env, { sources: [], startsAlone: 'never', patienceMs: 10_000, ...plan });
    node.discovered(env, 'the test', { addresses: [...(seen.addresses ?? [])], ...seen });
    return node.candidates!;
  });
}
