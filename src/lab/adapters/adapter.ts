import type { Address, Design, Membership, Protocol } from '../../core/index.ts';
import type { AkkaConfig } from '../../systems/akka/config.ts';
import type { CassandraConfig } from '../../systems/cassandra/config.ts';
import type { DynamoConfig } from '../../systems/dynamo/config.ts';
import type { FabricConfig } from '../../systems/fabric/config.ts';
import type { HearsayConfig } from '../../membership/config.ts';
import type { HeartbeatConfig, HeartbeatMode } from '../../systems/heartbeat/config.ts';
import type { RedisClusterConfig } from '../../systems/redis-cluster/config.ts';
import type { SerfConfig } from '../../systems/serf/config.ts';
import type { SimHost } from '../../sim/sim-host.ts';

/** The parts of a design that experiments need, in addition to the contract. */
export interface DesignAdapter<C, M, E, S, P extends Protocol<M, E> & Membership> {
  readonly design: Design<C, M, E, S, P>;
  config(name: string, seeds: readonly Address[], tuning: Tuning): C;
  /**
   * Adds the nodes `known` to the member lists of `hosts`. All of them have started.
   *
   * @param known default: all hosts, so that they start converged
   */
  introduce(hosts: readonly SimHost<P, M, E>[], known?: readonly SimHost<P, M, E>[]): void;
  /** Number of alive and suspect members in a node's list, including itself. */
  live(protocol: P): number;
  /** Number of gossip rounds that a node has started. */
  rounds(protocol: P): number;
}

/** Changes to a design's defaults. */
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
