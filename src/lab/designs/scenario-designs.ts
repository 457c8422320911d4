/** Designs for scenarios, with their options and commands. */
import type { SteerableDesign } from '../../sim/scenario/scenario-design.ts';
import { akkaScenarios } from './akka.ts';
import { cassandraScenarios } from './cassandra.ts';
import { dynamoScenarios } from './dynamo.ts';
import { fabricScenarios } from './fabric.ts';
import { hearsayScenarios } from './hearsay.ts';
import { heartbeatScenarios } from './heartbeat.ts';
import { redisClusterScenarios } from './redis-cluster.ts';
import { rumorScenarios } from './rumor.ts';
import { serfScenarios } from './serf.ts';
import { SYSTEM_NAMES, type SystemKey } from './system-names.ts';

const DESIGNS: Readonly<Record<SystemKey, SteerableDesign>> = {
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

export const SCENARIO_DESIGNS: Readonly<Record<string, SteerableDesign>> = Object.fromEntries(
  Object.entries(DESIGNS).map(([key, design]) => [
    key,
    { ...design, aliases: SYSTEM_NAMES[key as SystemKey].aliases },
  ]),
);
