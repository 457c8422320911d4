import { burst } from './burst.ts';
import { clusters } from './clusters.ts';
import { converge } from './converge.ts';
import { detect } from './detect.ts';
import { exchange } from './exchange.ts';
import { fabric } from './fabric.ts';
import { load } from './load.ts';
import { aggregate } from './push-sum.ts';
import { quorum } from './quorum.ts';
import { redis } from './redis.ts';
import { rumor } from './rumor.ts';
import { sync } from './sync.ts';
import { zones } from './zones.ts';

export const EXPERIMENTS = {
  converge,
  detect,
  rumor,
  exchange,
  burst,
  aggregate,
  clusters,
  fabric,
  quorum,
  redis,
  sync,
  load,
  zones,
};

export type ExperimentName = keyof typeof EXPERIMENTS;
