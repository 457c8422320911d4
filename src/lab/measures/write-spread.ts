import type { HearsayEvent } from '../../cluster/protocol/features.ts';
import type { HearsayProtocol } from '../../cluster/protocol/protocol.ts';
import { compareStamps, type Stamp } from '../../features/state/entries/hybrid-clock.ts';
import type {
  GivenCommand,
  ObservedHost,
  ObservedRun,
} from '../../sim/scenario/scenario-design.ts';
import type { ChangeSpread } from './change-spread.ts';
import type { SpreadTracker } from './spread-tracker.ts';

interface Write {
  /** Of the map. In the state of a member, the version is its `count`. */
  readonly stamp: Stamp;
  readonly isDeletion: boolean;
  readonly spread: ChangeSpread;
}

interface KeyHistory {
  readonly writes: Write[];
  /** Writes that some node still lacks. */
  readonly open: Set<Write>;
  /** The write that each node has, by the index of the node. */
  readonly held: (Write | undefined)[];
}

/** Follows each write to hearsay's state and map, until all nodes have it or a later one. */
export class WriteSpread {
  readonly #run: ObservedRun;
  readonly #tracker: SpreadTracker;
  readonly #keys = new Map<string, KeyHistory>();
  /** The instance that wrote last, by the name of the member. */
  readonly #owners = new Map<string, HearsayProtocol['self']>();
  /** Time of each instance's first command for the map. Its writes wait until the map is ready. */
  readonly #firstCommandMs = new Map<number, number>();
  readonly #ready = new Set<number>();

  constructor(run: ObservedRun, tracker: SpreadTracker) {
    this.#run = run;
    this.#tracker = tracker;
    run.on((host, event) => this.#handleEvent(host, event as HearsayEvent));
  }

  handleCommand({ self }: ObservedHost, { command }: GivenCommand): void {
    if (
      /^map-(set|fill)/.test(command) &&
      !this.#ready.has(self) &&
      !this.#firstCommandMs.has(self)
    )
      this.#firstCommandMs.set(self, this.#run.elapsedMs);
  }

  #handleEvent(host: ObservedHost, event: HearsayEvent): void {
    if (event.type === 'map-ready' || event.type === 'map-unavailable') {
      this.#firstCommandMs.delete(host.self);
    } else if (event.type === 'map-changed' && event.stamp !== undefined) {
      this.#handleChange('map', host, event.key, event.stamp, event.value === undefined);
    } else if (event.type === 'state-changed' && event.version > 0) {
      const { key, name, value, version } = event;
      const protocol = host.protocol as HearsayProtocol;
      if (protocol.info.name === name) this.#owners.set(name, protocol.self);
      const owner = this.#owners.get(name);
      if (owner === undefined) return;
      const stamp = { wallMs: owner.start, count: version, by: owner.nodeId };
      this.#handleChange('state', host, `${name}=${key}`, stamp, value === undefined);
    }
  }

  #handleChange(
    kind: 'state' | 'map',
    host: ObservedHost,
    key: string,
    stamp: Stamp,
    isEmpty: boolean,
  ): void {
    const history: KeyHistory = this.#keys.get(`${kind} ${key}`) ?? {
      writes: [],
      open: new Set(),
      held: [],
    };
    const known = history.writes.findLast((write) => compareStamps(write.stamp, stamp) === 0);
    // A key is also empty while its large value is on the way.
    if (known?.isDeletion === isEmpty) this.#hold(history, host.index, known);
    if (known !== undefined || stamp.by !== (host.protocol as HearsayProtocol).info.nodeId) return;
    const atMs = kind === 'map' ? this.#firstCommandMs.get(host.self) : undefined;
    if (kind === 'map') this.#ready.add(host.self);
    const spread = this.#tracker.follow(kind, host.index, undefined, atMs);
    const write = { stamp, isDeletion: isEmpty, spread };
    this.#keys.set(`${kind} ${key}`, history);
    history.writes.push(write);
    history.open.add(write);
    for (const { index } of this.#run.hosts) {
      // A node reports nothing if it has a later write, or no value to delete.
      const held = history.held[index];
      if (held !== undefined && compareStamps(held.stamp, stamp) > 0)
        this.#hold(history, index, held);
      else if (index === host.index || (isEmpty && held?.isDeletion !== false))
        this.#hold(history, index, write);
    }
  }

  #hold({ held, open }: KeyHistory, node: number, write: Write): void {
    held[node] = write;
    for (const earlier of open) {
      if (compareStamps(earlier.stamp, write.stamp) > 0) continue;
      earlier.spread.setInformed(node, true, this.#run.elapsedMs);
      if (earlier.spread.isComplete) open.delete(earlier);
    }
  }
}
