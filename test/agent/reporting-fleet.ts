/** Simulated members that serve and call a skill, for tests of call reports. */
import { worldCluster } from '../support/world-cluster.ts';
import { SILENT } from '../../src/core/logger.ts';
import { troubleText } from '../../src/agent/client/calls/call-texts.ts';
import { collectCalls } from '../../src/agent/calls/collect-calls.ts';

export const LONG = { timeoutMs: 120_000 };

/** `c` calls the workers `a` and `b`, and `op` looks. */
export async function fleet() {
  const all = await worldCluster(['op', 'c', 'a', 'b'], { logger: SILENT });
  const { nodes, sleep, world } = all;
  const send = (skill: string, payload?: unknown, options: object = {}) =>
    nodes.c.services.send(skill, payload, options).catch(() => {});
  const look = (skill: string | null = null) => world.until(collectCalls(nodes.op, { skill }));
  const troubles = async () =>
    (await look()).skills.flatMap(({ name, troubles: own }) =>
      own.map((each) => `${each.level}: ${troubleText(name, each, 'en')}`),
    );
  /** Its calls take as long as their payload says, and fail if that is negative. */
  const serve = async (name: 'a' | 'b', options = {}) => {
    const work = async ({ payload: ms }: { payload: number }) => {
      if (ms < 0) throw new Error('no database at postgres://me:hunter2@db');
      await sleep(name, ms);
    };
    const offer = nodes[name].services.serve('work', work, options);
    await world.run(1000);
    return offer;
  };
  const repeat = async (count: number, ms: number, options?: object) => {
    for (let i = 0; i < count; i++) await world.until(send('work', ms, options));
  };
  return { ...all, look, repeat, send, serve, troubles };
}
