/** Connects a design to experiments and scenarios. */
import { checkedConfig, type GivenOptions } from '../../core/check-config.ts';
import type { Address, Design, Env, Membership, Protocol } from '../../core/index.ts';
import type { AkkaConfig } from '../../systems/akka/config.ts';
import type { CassandraConfig } from '../../systems/cassandra/config.ts';
import type { DynamoConfig } from '../../systems/dynamo/config.ts';
import type { FabricConfig } from '../../systems/fabric/config.ts';
import type { HearsayConfig } from '../../membership/contract/config.ts';
import type { HeartbeatConfig, HeartbeatMode } from '../../systems/heartbeat/config.ts';
import type { RedisClusterConfig } from '../../systems/redis-cluster/config.ts';
import type { SerfConfig } from '../../systems/serf/config.ts';
import { scenarioDesign } from '../../sim/scenario/run-scenario.ts';
import type { ScenarioCommand, SteerableDesign } from '../../sim/scenario/scenario-design.ts';
import type { SimHost } from '../../sim/sim-host.ts';

/** The parts of a design that experiments need, in addition to the contract. */
export interface DesignAdapter<C, M, E, S, P extends ListingProtocol<M, E>> {
  readonly design: Design<C, M, E, S, P>;
  /** Start of the name of each node. Default: `node-`. */
  readonly prefix?: string;
  /** True if seeds are only a fallback for gossip, so nodes that start converged keep them. */
  readonly keepsSeeds?: boolean;
  config(name: string, seeds: readonly Address[], tuning: Tuning): C;
  /**
   * Adds the nodes `known` to the member lists of `hosts`. All of them have started.
   *
   * @param known default: all hosts, so that they start converged
   */
  introduce(hosts: readonly SimHost<P, M, E>[], known?: readonly SimHost<P, M, E>[]): void;
  /** Number of gossip rounds that a node has started, including those with nothing to send. */
  rounds(protocol: P, config: C, sinceStartMs: number): number;
}

/** What the protocols with a member list have in common. */
export interface ListingProtocol<M, E> extends Protocol<M, E>, Membership {
  /** Number of alive and suspect members in the list, including this node. */
  readonly live: number;
}

/** What those of the lab have in addition. */
export interface MemberProtocol<M, E> extends ListingProtocol<M, E> {
  leave(env: Env<M, E>): void;
  loadMembers(env: Env<M, E>, entries: Iterable<unknown>): void;
}

type EntryOf<P> = P extends { loadMembers(env: never, entries: Iterable<infer I>): void }
  ? I
  : never;

/** Overrides for a design's defaults. */
export interface Tuning {
  /** Number of peers in a gossip round. */
  readonly fanout?: number | undefined;
  /** Only for the heartbeat design. */
  readonly mode?: HeartbeatMode | undefined;
  readonly heartbeat?: Partial<HeartbeatConfig>;
  readonly hearsay?: Partial<HearsayConfig>;
  readonly akka?: Partial<AkkaConfig>;
  readonly cassandra?: Partial<CassandraConfig>;
  readonly serf?: Partial<SerfConfig>;
  readonly fabric?: Partial<FabricConfig>;
  readonly dynamo?: Partial<DynamoConfig>;
  readonly 'redis-cluster'?: Partial<RedisClusterConfig>;
}

/** `ownEntry` returns a node's entry in the form that `loadMembers` takes. */
export function designAdapter<C, M, E, S, P extends MemberProtocol<M, E>>(
  design: Design<C, M, E, S, P>,
  parts: Pick<DesignAdapter<C, M, E, S, P>, 'config' | 'keepsSeeds' | 'rounds'> & {
    ownEntry(protocol: P): EntryOf<P>;
  },
): DesignAdapter<C, M, E, S, P> {
  return {
    ...parts,
    design,
    introduce(hosts, known = hosts) {
      const entries = known.map((host) => host.call((protocol) => parts.ownEntry(protocol)));
      for (const host of hosts) host.call((protocol, env) => protocol.loadMembers(env, entries));
    },
  };
}

/** Makes the model of another system available to scenarios. All have the command `leave`. */
export function modelScenarios<C, M, E, S, P extends MemberProtocol<M, E>>(
  adapter: DesignAdapter<C, M, E, S, P>,
  config: (given: GivenOptions<C>) => C,
  defaults: Omit<C, 'name'>,
  commands: Readonly<Record<string, ScenarioCommand<P, M, E>>> = {},
): SteerableDesign {
  return scenarioDesign(
    adapter.design,
    (given) => config(checkedConfig<C>(given, defaults)),
    { leave: (protocol, env) => protocol.leave(env), ...commands },
    undefined,
    {
      withoutJoin: (joining) => (adapter.keepsSeeds ? joining : { ...joining, seeds: [] }),
      introduce: (hosts) => adapter.introduce(hosts),
    },
  );
}
