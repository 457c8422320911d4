/** The one value of each node that a lesson is about, read from its protocol over time. */
import type { HearsayProtocol } from '../../../cluster/protocol/protocol.ts';
import { SERVICE_PREFIX, type ServiceEntry } from '../../../features/services/instance.ts';
import { fromHeld } from '../../../features/state/api/changes.ts';
import type { MessageObserver } from '../../../sim/engine/world.ts';
import type { ObservedHost, ObservedRun } from '../../../sim/scenario/scenario-design.ts';
import type { RedisClusterProtocol } from '../../../systems/redis-cluster/protocol.ts';
import type { SceneName } from '../settings.ts';
import { countUntil } from '../time-series.ts';
import { SCENE_KEY, SCENE_SERVICE } from './scenes.ts';

/** Shorter than the flight of a packet in a lesson. */
const SAMPLE_MS = 25;
/** As many as fit below the picture. */
const NODES_MAX = 12;
const NOTHING = '?';

export class Readings {
  readonly #run: ObservedRun;
  readonly #scene: SceneName;
  readonly #times: number[] = [];
  readonly #due = new Set<number>();
  readonly #rows: (readonly string[])[] = [];
  readonly #nodes: readonly { locks: number; comparedMs: number[]; crossings: number }[];

  constructor(run: ObservedRun, scene: SceneName) {
    this.#run = run;
    this.#scene = scene;
    this.#nodes = run.hosts.map(() => ({ locks: 0, comparedMs: [], crossings: 0 }));
    run.on(({ index }, event) => {
      if ((event as { type: string }).type === 'lock-granted') this.#nodes[index]!.locks++;
      // The member tables are read at the same moment, so the two agree.
      this.#sampleAt(Math.floor(run.elapsedMs) + 1);
    });
    this.#sampleAt(1);
  }

  /** The run for another observer of messages, because a run has only one. */
  get sharedRun(): ObservedRun {
    const run = this.#run;
    return {
      get elapsedMs() {
        return run.elapsedMs;
      },
      hosts: run.hosts,
      on: run.on.bind(run),
      at: run.at.bind(run),
      measureTraffic: run.measureTraffic.bind(run),
      observeMessages: (observer) =>
        run.observeMessages?.({
          ...observer,
          handleSend: (...sent) => {
            observer.handleSend(...sent);
            this.#handleSend(...sent);
          },
        }),
    };
  }

  at(atMs: number): readonly string[] {
    return this.#rows[Math.max(0, countUntil(this.#times, atMs) - 1)] ?? [];
  }

  readonly #handleSend: MessageObserver['handleSend'] = (message, _bytes, from, _peer, to) => {
    const [node, half] = [this.#nodes[from]!, this.#nodes.length / 2];
    const { type } = message as { type: string };
    if (type === 'data-compare') node.comparedMs.push(this.#run.elapsedMs);
    if (from < half !== to < half) node.crossings++;
  };

  #sampleAt(atMs: number): void {
    if (this.#due.has(atMs)) return;
    this.#due.add(atMs);
    this.#run.at(atMs, () => {
      this.#due.delete(atMs);
      this.#sample();
    });
  }

  #sample(): void {
    const { elapsedMs, hosts } = this.#run;
    const row = hosts.slice(0, NODES_MAX).map((host) => (host.isUp ? this.#read(host) : '✕'));
    if (row.join() !== this.#rows.at(-1)?.join()) {
      this.#times.push(elapsedMs);
      this.#rows.push(row);
    }
    this.#sampleAt((Math.floor(Math.round(elapsedMs) / SAMPLE_MS) + 1) * SAMPLE_MS);
  }

  #read({ index, protocol }: ObservedHost): string {
    const { comparedMs, crossings, locks } = this.#nodes[index]!;
    const hearsay = protocol as HearsayProtocol;
    switch (this.#scene) {
      case 'strangers':
      case 'broken-link':
        return String([...protocol.members()].filter(({ status }) => status === 'alive').length);
      case 'repair':
        return String([...hearsay.data.mapEntries()].length);
      case 'writes': {
        const held = hearsay.data.mapGet(SCENE_KEY);
        return held ? String.fromCodePoint((fromHeld(held) as Uint8Array).at(-1)!) : NOTHING;
      }
      case 'locks':
        return String(locks);
      case 'slots': {
        const owner = (protocol as RedisClusterProtocol).nodeForKey(SCENE_KEY);
        const member = [...protocol.members()].find(({ name }) => name === owner);
        return member ? `${member.name} · ${member.counter}` : NOTHING;
      }
      case 'zones':
        return String(crossings);
      case 'interval':
        if (comparedMs.length < 2) return NOTHING;
        return ((comparedMs.at(-1)! - comparedMs.at(-2)!) / 1000).toFixed(1);
      case 'service': {
        const held = hearsay.data.get('n0', SERVICE_PREFIX + SCENE_SERVICE);
        const entry = held && (fromHeld(held) as unknown as { entries: ServiceEntry[] }).entries[0];
        return entry === undefined ? NOTHING : entry.why ? '✕' : '✓';
      }
    }
  }
}
