/** The program that each process of a mass start runs. It uses only the public API. */
import type { Cluster } from '../../../../cluster/cluster.ts';
import type { Logger } from '../../../../cluster/events/logger.ts';
import type { Io } from '../../../../cluster/io.ts';
import type { DiscoveryOptions } from '../../../../cluster/options/join-cluster-options.ts';
import { UsageError, type HearsayError, type NodeId } from '../../../../core/index.ts';
import { canReadMap } from '../can-read-map.ts';
import { createAbortController } from '../../../../membership/api/node-handle.ts';
import type { Command } from '../program.ts';
import type { WorldRun } from '../world-run.ts';
import { DepartureChecker } from './departure-checker.ts';
import type { Disturbances } from './disturbances.ts';
import { HandoverChecker, STATE_KEY } from './handover-checker.ts';
import type { Joiner } from './joiner.ts';
import { MapChecker } from './map-checker.ts';

export class JoinProgram {
  readonly #run: WorldRun;
  readonly #joiners: Joiner[] = [];
  readonly #handover: HandoverChecker;
  readonly #departures: DepartureChecker;
  readonly #map: MapChecker;

  constructor(run: WorldRun, disturbances: Disturbances) {
    this.#run = run;
    this.#handover = new HandoverChecker(run, this.#joiners, disturbances);
    this.#departures = new DepartureChecker(run, this.#joiners, disturbances);
    const holdsMap = (one: Joiner): boolean | undefined => this.#handover.holdsData(one);
    this.#map = new MapChecker(run, this.#joiners, disturbances, holdsMap);
  }

  /** True if no check has anything left to wait for. */
  get isSettled(): boolean {
    return (
      this.#pending.length === 0 && !this.#departures.isWaiting && this.#map.pending.length === 0
    );
  }

  /**
   * Joins, and runs each command at its time. Resolves when the process exits: after a rejected
   * join, or after `leave` or `cancel`. Both call `leave()` once the join has resolved, but
   * `cancel` aborts the join's signal first.
   */
  async run(
    io: Io,
    self: Joiner,
    options: DiscoveryOptions,
    commands: readonly Command[],
  ): Promise<void> {
    this.#handover.noteStart();
    this.#joiners.push(self);
    const stop = (): void => void (self.stopMs = Math.min(self.stopMs, this.#run.now()));
    io.signal.addEventListener('abort', stop);
    const controller = createAbortController();
    const joined = this.#join(io, self, { ...options, signal: controller.signal });
    const obey = async (): Promise<void> => {
      for (const { atMs, command, argument } of commands) {
        if (atMs > this.#run.now()) await io.sleep(atMs - this.#run.now());
        if (command === 'cancel') {
          self.isCancelled = true;
          controller.abort('the process was told to stop');
        }
        const cluster = await joined;
        if (cluster === undefined) return;
        if (command === 'leave' || command === 'cancel') {
          stop();
          return cluster.leave();
        }
        if (command !== 'write') throw new UsageError('BAD_OPTION', `unknown command "${command}"`);
        this.#handover.noteWrite(self, write(cluster, argument));
      }
      return new Promise(() => {});
    };
    const obeyed = obey();
    await Promise.race([obeyed, joined.then((cluster) => cluster && obeyed)]);
  }

  /** Call it long after the last fault. */
  checkEnd(): void {
    for (const one of this.#pending) {
      this.#run.report('no-hang', one, 'joinCluster() has neither resolved nor rejected');
    }
    this.#map.checkEnd();
  }

  /** Joins that must still end. With `retry`, that takes a seed that is a member. */
  get #pending(): Joiner[] {
    const members = this.#joiners.filter(({ isMember }) => isMember);
    return this.#joiners
      .filter(({ isRunning, isMember }) => isRunning && !isMember)
      .filter(
        ({ retries, isCancelled, seeds }) =>
          !retries || isCancelled || members.some(({ name }) => seeds.includes(name)),
      );
  }

  /** Returns undefined if the join rejects with a `HearsayError`. */
  async #join(io: Io, self: Joiner, options: DiscoveryOptions): Promise<Cluster | undefined> {
    try {
      self.cluster = await io.joinCluster({ ...options, logger: this.#logger(self) });
    } catch (error) {
      // Not `instanceof`, because the world may come from another build.
      const { name, code } = error as HearsayError;
      if (name !== 'HearsayError') throw error;
      self.rejectedMs = this.#run.now();
      this.#handover.handleRejected(self, code);
      return undefined;
    }
    self.joinedMs = this.#run.now();
    this.#handover.handleResolved(self);
    if (canReadMap(self.cluster) && self.warning !== 'syncing') this.#map.handleOpened(self);
    else void self.cluster.synced.then(() => this.#map.handleOpened(self));
    this.#watchMembers(self, self.cluster);
    return self.cluster;
  }

  #watchMembers(self: Joiner, cluster: Cluster): void {
    const noteListed = ({ nodeId }: { readonly nodeId: NodeId }): void => {
      self.met.add(nodeId);
      this.#handover.noteListed(self, nodeId);
      this.#departures.noteListed(self, nodeId);
    };
    for (const member of cluster.members) noteListed(member);
    cluster.on('member-joined', ({ member }) => noteListed(member));
    cluster.on('member-rejoined', ({ member }) => noteListed(member));
    cluster.on('member-failed', ({ member, own }) => {
      if (own) this.#departures.handleFailed(self, member);
    });
  }

  #logger(self: Joiner): Logger {
    const ignore = (): void => {};
    const warn = (text: string): void => {
      if (!DATA_WARNING.test(text)) return;
      self.warning = /still syncing|cannot be read yet/.test(text)
        ? 'syncing'
        : text.includes('may lack')
          ? 'partial'
          : 'missing';
      if (self.isMember) this.#handover.checkWarning(self);
    };
    return { debug: ignore, info: ignore, warn, error: ignore };
  }
}

/** Writes the member's own state and some map keys, which it returns. */
function write(cluster: Cluster, size: string | undefined): string[] {
  const { name } = cluster.self;
  const keys = Array.from({ length: size === 'many' ? MANY_KEYS : 1 }, (_, i) => `${name}/${i}`);
  const value = 'x'.repeat(size === 'large' ? LARGE_BYTES : SMALL_BYTES);
  cluster.state.set(STATE_KEY, name);
  for (const key of keys) void cluster.map.set(key, value);
  return keys;
}

/** Matches the warnings that data may be missing. Other warnings excuse nothing. */
const DATA_WARNING = /state and map|map cannot be read yet/;
/** Together, these entries take several round trips to copy. */
const MANY_KEYS = 60;
const SMALL_BYTES = 400;
/** Such a value is fetched separately, after the entries of the map. */
const LARGE_BYTES = 20_000;
