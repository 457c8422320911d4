import type { HearsayConfig } from '../../../membership/contract/config.ts';
import type { HearsayEvent, HearsayMessage } from '../../../cluster/protocol/features.ts';
import type { HearsayProtocol } from '../../../cluster/protocol/protocol.ts';
import type { ProcessSharedData } from '../../../membership/contract/process-shared-data.ts';
import type { Simulation } from '../../../sim/simulation.ts';

/** A simulation of the hearsay design. */
export type HearsaySimulation = Simulation<
  HearsayConfig,
  HearsayMessage,
  HearsayEvent,
  ProcessSharedData,
  HearsayProtocol
>;

/** A node of a {@link HearsaySimulation}. */
export type HearsaySimulationHost = HearsaySimulation['hosts'][number];
