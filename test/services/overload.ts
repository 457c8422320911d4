/** A simulated gateway that asks a planner for more than its two workers can do. */
import { World, type Cluster } from '../../src/entries/testing.ts';

export interface Overload {
  /** Nested calls per request, one after another. */
  readonly steps: number;
  readonly stepMs: number;
  /** Requests, as a multiple of the capacity. */
  readonly times: number;
}

export const TIMEOUT_MS = 15_000;
const SLOTS = 4;
/** Results that the workers could produce while they're counted. */
const RESULTS = 300;

/** Results as a share of the capacity, once the overload has lasted for three timeouts. */
export async function measureGoodput(
  { stepMs, steps, times }: Overload,
  seed: number,
): Promise<number> {
  const world = new World({ seed });
  for (const name of ['a', 'b']) {
    world.start(name, async (io) => {
      const work = ({ signal }: { signal: AbortSignal }) =>
        new Promise((resolve, reject) => {
          void io.sleep(stepMs).then(resolve);
          signal.addEventListener('abort', reject);
        });
      (await io.joinCluster()).services.serve('step', work, { concurrency: SLOTS });
    });
  }
  world.start('planner', async (io) => servePlan(await io.joinCluster(), steps));
  const gapMs = (steps * stepMs) / (2 * SLOTS);
  let results = 0;
  world.start('gateway', async (io) => {
    const { services } = await io.joinCluster();
    for (;;) {
      await io.sleep((-Math.log(1 - io.random()) * gapMs) / times);
      services.send('plan', 0, { timeoutMs: TIMEOUT_MS }).then(
        () => results++,
        () => {},
      );
    }
  });
  await world.run(3 * TIMEOUT_MS);
  results = 0;
  await world.run(RESULTS * gapMs);
  world.close();
  return results / RESULTS;
}

function servePlan({ services }: Cluster, steps: number): void {
  const plan = async ({ signal }: { signal: AbortSignal }): Promise<void> => {
    for (let i = 0; i < steps; i++)
      await services.send('step', 0, { signal, timeoutMs: TIMEOUT_MS });
  };
  services.serve('plan', plan, { concurrency: 64 });
}
