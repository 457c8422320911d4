/** Designs for scenarios, with their options and commands. */
import type { SteerableDesign } from '../sim/scenario-design.ts';
import { akkaScenarios } from './scenario-designs/akka.ts';
import { cassandraScenarios } from './scenario-designs/cassandra.ts';
import { dynamoScenarios } from './scenario-designs/dynamo.ts';
import { fabricScenarios } from './scenario-designs/fabric.ts';
import { hearsayScenarios } from './scenario-designs/hearsay.ts';
import { heartbeatScenarios } from './scenario-designs/heartbeat.ts';
import { redisClusterScenarios } from './scenario-designs/redis-cluster.ts';
import { rumorScenarios } from './scenario-designs/rumor.ts';
import { serfScenarios } from './scenario-designs/serf.ts';

export const SCENARIO_DESIGNS: Readonly<Record<string, SteerableDesign>> = {
  heartbeat: heartbeatScenarios,
  serf: serfScenarios,
  cassandra: cassandraScenarios,
  akka: akkaScenarios,
  'redis-cluster': redisClusterScenarios,
  fabric: fabricScenarios,
  dynamo: dynamoScenarios,
  hearsay: hearsayScenarios,
  rumor: rumorScenarios,
};
