import type { SteerableDesign } from '../../sim/scenario/scenario-design.ts';
import { cassandraScenarios } from '../systems/cassandra.ts';
import { fabricScenarios } from '../systems/fabric.ts';
import { hearsayScenarios } from '../systems/hearsay.ts';
import { heartbeatScenarios } from '../systems/heartbeat.ts';
import { redisClusterScenarios } from '../systems/redis-cluster.ts';
import { rumorScenarios } from '../systems/rumor.ts';
import { serfScenarios } from '../systems/serf.ts';

/** Only the designs of the presets, because a browser loads them. */
export const PLAYGROUND_DESIGNS: Readonly<Record<string, SteerableDesign>> = {
  rumor: rumorScenarios,
  hearsay: hearsayScenarios,
  serf: serfScenarios,
  cassandra: cassandraScenarios,
  'redis-cluster': redisClusterScenarios,
  fabric: fabricScenarios,
  heartbeat: heartbeatScenarios,
};
