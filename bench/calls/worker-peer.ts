/** The worker that `caller-peer.ts` calls. */
import type * as Library from '../../src/entries/hearsay.ts';
import { cpuMs } from '../support/cpu-load.ts';
import { serve } from '../support/steps.ts';

export type WorkerSteps = typeof STEPS;

const STEPS = {
  /** @param url the build's import path `hearsay` */
  async join(url: string, options: Library.JoinClusterOptions): Promise<string> {
    const { joinCluster } = (await import(url)) as typeof Library;
    const cluster = await joinCluster(options);
    cluster.receive('sync', ({ payload }) => payload);
    cluster.receive('async', async ({ payload }) => payload);
    cluster.services.serve('echo', async ({ payload }) => payload, { concurrency: 100 });
    return cluster.self.address;
  },
  cpuMs,
};

process.on('disconnect', () => process.exit());
serve(STEPS);
