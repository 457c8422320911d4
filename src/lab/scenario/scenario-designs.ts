/** Designs for scenarios, with their options and commands. */
import type { SteerableDesign } from '../../sim/scenario/scenario-design.ts';
import { akkaScenarios } from '../systems/akka.ts';
import { cassandraScenarios } from '../systems/cassandra.ts';
import { dynamoScenarios } from '../systems/dynamo.ts';
import { fabricScenarios } from '../systems/fabric.ts';
import { hearsayScenarios } from '../systems/hearsay.ts';
import { heartbeatScenarios } from '../systems/heartbeat.ts';
import { redisClusterScenarios } from '../systems/redis-cluster.ts';
import { rumorScenarios } from '../systems/rumor.ts';
import { serfScenarios } from '../systems/serf.ts';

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
