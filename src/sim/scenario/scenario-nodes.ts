/** Nodes of a scenario and their configuration. */
import type { Address } from '../../core/index.ts';
import type { Scenario, ScenarioNode } from './scenario.ts';
import { addressOf } from '../simulation.ts';

/** One node's configuration: the scenario's options merged with its own. */
export type GivenConfig = Readonly<Record<string, unknown>> & {
  readonly name: string;
  readonly seeds: readonly Address[];
};

export function nodesOf({ nodes }: Pick<Scenario, 'nodes'>): readonly ScenarioNode[] {
  if (typeof nodes !== 'number') return nodes;
  return Array.from({ length: nodes }, (_, i) => ({ name: `n${i}` }));
}

/** The size of the cluster, which the newcomers of churn don't change. */
export function clusterSize({ nodes }: Pick<Scenario, 'nodes'>): number {
  if (typeof nodes === 'number') return nodes;
  return nodes.filter(({ replaces }) => replaces === undefined).length;
}

/** Returns the nodes that others join through. */
export function seedNames(scenario: Pick<Scenario, 'config' | 'nodes'>): Set<string> {
  const nodes = nodesOf(scenario);
  const seeds = new Set(nodes.flatMap((node) => givenConfig(scenario, nodes[0]!, node).seeds));
  return new Set(
    nodes.flatMap(({ address, name }, i) => (seeds.has(address ?? addressOf(i)) ? name : [])),
  );
}

/** Returns the configuration of a node. The first node is the seed of all. */
export function givenConfig(
  { config }: Pick<Scenario, 'config'>,
  first: ScenarioNode,
  node: ScenarioNode,
): GivenConfig {
  const seeds = [first.address ?? addressOf(0)];
  const given: GivenConfig = { seeds, ...config, ...node.config, name: node.member ?? node.name };
  if (given['zones'] !== true || node.zone === undefined) return given;
  return { ...given, tags: { zone: node.zone, ...(given['tags'] as object | undefined) } };
}
