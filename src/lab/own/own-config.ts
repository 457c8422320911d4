/** What each node of a run is told at its start. It is plain data, for real processes too. */
import { nodesOf, type GivenConfig } from '../../sim/scenario/scenario-nodes.ts';
import type { Scenario } from '../../sim/scenario/scenario.ts';
import { drawPeers } from '../designs/draw-peers.ts';
import { refuse } from '../basics/parameter.ts';
import { neighboursOf, separatedPair } from './topology.ts';

export type OwnOptions = Readonly<Record<string, unknown>>;

/** The nodes of a run. They all share one roster. */
export interface Roster {
  readonly names: readonly string[];
  readonly indexes: ReadonlyMap<string, number>;
  /** Total length of the `node.peers` arrays built so far. */
  copiedNames: number;
}

export interface OwnConfig {
  readonly name: string;
  readonly index: number;
  /** By index. Undefined stands for all other nodes. */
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
  const names = nodesOf(scenario).map(({ member, name }) =>
    member === undefined ? name : refuse('member: nodes of a custom protocol cannot share a name'),
  );
  const indexes = new Map(names.map((name, index) => [name, index]));
  const roster = { names, indexes, copiedNames: 0 };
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
    const listed = Array.from(new Set<string>(peers), (peer) => indexes.get(peer)!);
    return listed.filter((other) => other !== index);
  };
  return ({ name, seeds: _seeds, ...given }) => {
    const [index, options] = [indexes.get(name)!, complete(given)];
    return { name, index, roster, options, peers: peersOf(index, options['peers']) };
  };
}
