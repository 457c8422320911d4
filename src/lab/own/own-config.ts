/** What each node of a run is told at its start. It is plain data, for real processes too. */
import { nodesOf, type GivenConfig } from '../../sim/scenario/scenario-nodes.ts';
import type { Scenario } from '../../sim/scenario/scenario.ts';
import { drawPeers } from '../designs/draw-peers.ts';
import { refuse } from '../basics/parameter.ts';
import { neighboursOf, separatedPair } from './topology.ts';

export type OwnOptions = Readonly<Record<string, unknown>>;

/** The nodes of a run. They all share one roster. */
export interface Roster {
  /** The node that holds each place now. A newcomer of churn takes the place of another. */
  readonly names: string[];
  /** Position of each node in the scenario, including all newcomers. */
  readonly indexes: ReadonlyMap<string, number>;
  /** The changes of `names` so far. */
  readonly replaced: (readonly [before: string, after: string])[];
  /** Total length of the `node.peers` arrays built so far. */
  copiedNames: number;
}

export interface OwnConfig {
  readonly name: string;
  /** The place of the node. */
  readonly index: number;
  /** For a newcomer: the node that held the place before. */
  readonly replaces: string | undefined;
  /** By place. Undefined stands for all other nodes. */
  readonly peers: readonly number[] | undefined;
  readonly roster: Roster;
  readonly options: OwnOptions;
}

/**
 * The `peers` option is a list of names, or a number of random nodes.
 *
 * @param complete returns the options of a node, given those of the scenario
 */
export function configsOf(
  scenario: Pick<Scenario, 'nodes' | 'seed' | 'topology'>,
  complete: (options: OwnOptions) => OwnOptions,
): (given: GivenConfig) => OwnConfig {
  const nodes = nodesOf(scenario);
  const names: string[] = [];
  const places = new Map<string, number>();
  for (const { member, name, replaces } of nodes) {
    if (member !== undefined) refuse('member: nodes of a custom protocol cannot share a name');
    places.set(name, places.get(replaces ?? name) ?? names.push(name) - 1);
  }
  const indexes = new Map(nodes.map(({ name }, index) => [name, index]));
  const roster = { names, indexes, replaced: [], copiedNames: 0 };
  const neighbours = neighboursOf(scenario.topology, names.length);
  const apart = separatedPair(neighbours, names.length)?.map((node) => names[node]);
  if (apart) refuse(`topology: the graph is disconnected: no path from ${apart.join(' to ')}`);
  const drawn: number[][][] = [];
  const peersOf = (index: number, peers: unknown): OwnConfig['peers'] => {
    if (peers === undefined) return neighbours?.[index];
    if (neighbours) refuse('peers: the topology already sets node.peers, so use only one of them');
    if (typeof peers === 'number' && Number.isInteger(peers) && peers >= 0)
      return (drawn[peers] ??= drawPeers(names.length, peers, scenario.seed))[index];
    if (!Array.isArray(peers) || !peers.every((peer: string) => indexes.has(peer)))
      refuse('peers: expected a number, or a list of names such as [n0]');
    const listed = Array.from(new Set<string>(peers), (peer) => places.get(peer)!);
    return listed.filter((other) => other !== index);
  };
  return ({ name, seeds: _seeds, ...given }) => {
    const [index, options] = [places.get(name)!, complete(given)];
    const { replaces } = nodes[indexes.get(name)!]!;
    return { name, index, replaces, roster, options, peers: peersOf(index, options['peers']) };
  };
}
