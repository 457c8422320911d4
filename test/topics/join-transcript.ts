/**
 * Plays a transcript of processes that join and leave. Unindented lines are commands; the run
 * writes the others. As soon as `joinCluster` resolves, each process adds one listener with
 * `replay` and one without. `status` shows what they have received from each publisher:
 *
 * - `old`: replayed events, which only the listener with `replay` receives
 * - `new`, `GAP`: the events and gaps that the other listener receives
 */
import type { Cluster } from '../../src/cluster/cluster.ts';
import { World } from '../../src/entries/testing.ts';
import { Transcript, type Commands } from '../support/transcript.ts';

export async function play(script: string): Promise<string> {
  const { transcript, commands, world } = new Player();
  const played = await transcript.play(script, commands);
  world.close();
  return played;
}

interface Run {
  readonly what: 'old' | 'new' | 'GAP';
  readonly from: number;
  to: number;
}

class Player {
  readonly transcript = new Transcript();
  readonly world = new World({ seed: 1, network: { latency: { type: 'constant', ms: 1 } } });
  readonly #clusters = new Map<string, Cluster>();
  /** By receiver, then by publisher. */
  readonly #received = new Map<string, Map<string, Run[]>>();

  readonly commands: Commands = {
    // NAME [via SEED [cut from NAME]]
    join: async (name, ...rest) => {
      this.#start(name, rest.slice(1, 2));
      if (rest[2] === 'cut') this.world.pairCut([[name, rest[4]!]]);
      while (!this.#clusters.has(name)) await this.world.run(1);
    },
    publish: async (name, count) => {
      for (let i = 0; i < Number(count); i++)
        await this.world.until(this.#clusters.get(name)!.topic('t').publish(i, { wait: true }));
    },
    leave: (...names) => this.world.until(Promise.all(names.map((name) => this.#leave(name)))),
    run: (seconds) => this.world.run(Number(seconds) * 1000),
    pause: (node) => this.world.apply({ type: 'pause', node }),
    resume: (node) => this.world.apply({ type: 'resume', node }),
    crash: (node) => this.world.apply({ type: 'crash', node }),
    cut: (name, _from, ...others) => this.world.pairCut(others.map((other) => [name, other])),
    heal: () => this.world.heal(),
    status: (...names) => names.forEach((name) => this.#noteStatus(name)),
  };

  #start(name: string, seeds: string[]): void {
    this.#received.set(name, new Map());
    this.world.start(name, async ({ joinCluster }) => {
      const cluster = await joinCluster({ name, seeds });
      const topic = cluster.topic('t');
      topic.on((notice) => {
        if (notice.type === 'gap') this.#record(name, notice.origin, 'GAP', notice.from, notice.to);
        else this.#record(name, notice.origin, 'new', notice.seq);
      });
      topic.on(
        (notice) => {
          if (notice.type !== 'gap' && notice.replayed)
            this.#record(name, notice.origin, 'old', notice.seq);
        },
        { replay: true },
      );
      this.#clusters.set(name, cluster);
    });
  }

  async #leave(name: string): Promise<void> {
    const { undelivered } = await this.#clusters.get(name)!.leave();
    this.transcript.note(`${name} has left, ${undelivered?.events ?? 0} events undelivered`);
  }

  #record(name: string, publisher: string, what: Run['what'], from: number, to = from): void {
    if (name === publisher) return;
    const received = this.#received.get(name)!;
    const runs = received.get(publisher) ?? [];
    const last = runs.findLast((run) => run.what === what);
    if (last?.to === from - 1) last.to = to;
    else received.set(publisher, [...runs, { what, from, to }]);
  }

  #noteStatus(name: string): void {
    const received = this.#received.get(name)!;
    if (received.size === 0) this.transcript.note(`${name}: nothing`);
    for (const publisher of [...received.keys()].sort()) {
      const runs = received.get(publisher)!;
      const texts = runs
        .toSorted((a, b) => Number(b.what === 'old') - Number(a.what === 'old'))
        .map(({ what, from, to }) => `${what} ${from}-${to}`);
      this.transcript.note(`${name} from ${publisher}: ${texts.join(', ')}`);
    }
  }
}
