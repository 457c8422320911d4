import type { SteerableDesign } from '../../sim/scenario/scenario-design.ts';
import { cassandraScenarios } from '../designs/cassandra.ts';
import { fabricScenarios } from '../designs/fabric.ts';
import { hearsayScenarios } from '../designs/hearsay.ts';
import { heartbeatScenarios } from '../designs/heartbeat.ts';
import { redisClusterScenarios } from '../designs/redis-cluster.ts';
import { rumorScenarios } from '../designs/rumor.ts';
import { serfScenarios } from '../designs/serf.ts';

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
