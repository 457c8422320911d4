/**
 * Plays a transcript of processes that find each other on one machine and share a map. Unindented
 * lines are commands. The run writes the others: each `synced`, warning and completed leave.
 */
import type { Cluster } from '../../src/cluster/cluster.ts';
import { SILENT } from '../../src/core/logger.ts';
import { World } from '../../src/entries/testing.ts';
import { canReadMap } from '../../src/lab/verify/application/can-read-map.ts';
import { Transcript, type Commands } from '../support/transcript.ts';

export async function play(script: string): Promise<string> {
  const world = new World({ seed: 1, network: { latency: { type: 'constant', ms: 10 } } });
  const clusters = new Map<string, Cluster>();
  const transcript = new Transcript();
  const note = (name: string, text: string) => transcript.note(`${name}: ${text}`);
  const keys = (name: string) => {
    const cluster = clusters.get(name)!;
    return canReadMap(cluster) ? `${[...cluster.map].length} keys` : 'map unavailable';
  };
  const start = (name: string) =>
    world.start(name, async ({ joinCluster }) => {
      const warn = (text: string) =>
        /^[^:]*\b(map|values)\b/.test(text) && note(name, `WARN ${text.split(':')[0]}`);
      const cluster = await joinCluster({ logger: { ...SILENT, warn } });
      clusters.set(name, cluster);
      await cluster.synced;
      note(name, `synced, ${keys(name)}`);
    });
  const leave = async (name: string) => {
    await clusters.get(name)!.leave();
    note(name, 'left');
  };
  const commands: Commands = {
    start: (...names) => names.forEach(start),
    leave: (...names) => names.forEach((name) => void leave(name)),
    run: (seconds) => world.run(Number(seconds) * 1000),
    pause: (node) => world.apply({ type: 'pause', node }),
    resume: (node) => world.apply({ type: 'resume', node }),
    crash: (node) => world.crash(node),
    status: (name) =>
      note(name, `${clusters.get(name)?.isReady ? '' : 'not '}ready, ${keys(name)}`),
    async write(name, count, _of, bytes) {
      for (let i = 0; i < Number(count); i++)
        await world.until(clusters.get(name)!.map.set(`${i}`, `${i}`.padEnd(Number(bytes))));
    },
  };
  const played = await transcript.play(script, commands);
  world.close();
  return played;
}
