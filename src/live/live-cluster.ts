import { AsyncLocalStorage } from 'node:async_hooks';
import type { BuiltInHandlers } from '../features/send/api/receive.ts';
import { Cluster } from '../cluster/cluster.ts';
import { PORT_DEFAULT } from '../cluster/options/join-cluster-options.ts';
import type { NamedOptions, CheckedOptions } from '../cluster/options/join-cluster-options.ts';
import type {
  HearsayHost,
  NodeInstanceOptions,
  Platform,
  ResolvedSeeds,
} from '../cluster/platform.ts';
import type { BuiltInAnswers } from '../features/queries/api/queries.ts';
import { locksFeature } from '../features/locks/index.ts';
import { KEYS_QUERY, NO_ENCRYPTION, type Keyring } from '../core/transport/keyring.ts';
import {
  HearsayError,
  UsageError,
  formatAddress,
  ipOf,
  parseHostPort,
  portOf,
} from '../core/index.ts';
import { ReportLimit, type Address, type LogRecord } from '../core/index.ts';
import { printableLines } from '../core/printable.ts';
import { hearsay } from '../cluster/protocol/index.ts';
import { hearsayConfig, PRESETS } from '../membership/contract/config.ts';
import { isFeatureRecord } from '../membership/contract/saved-records.ts';
import type { Grant } from '../membership/trust/certificate.ts';
import type { WrapPromise } from '../membership/api/node-handle.ts';
import { keepProcessFor, leaveBeforeExit } from './guest-process.ts';
import { CallCounts } from '../membership/api/diagnostics.ts';
import { TRACING } from './tracing.ts';
import { warnOfEarlyExit } from './early-exit.ts';
import { outerLocks } from './outer-locks.ts';
import { detach, keepContext } from './net/async-context.ts';
import { Counters } from './net/counters.ts';
import { Impairments } from './net/impairments.ts';
import { keyringOf, type NodeKey } from './net/secret.ts';
import { afterInput, TurnBudget } from './event-loop.ts';
import { sourceIp } from './net/interface-address.ts';
import { openHost } from './net/open-host.ts';
import type { Bind } from './net/sockets.ts';
import type { LiveHost } from './advertised-address.ts';
import { Credentials } from './identity/credentials.ts';
import { DataDir, type DataDirOptions } from './disk/data-dir.ts';
import { lockedMapWaitOf } from '../cluster/waits.ts';
import { isDiskDeleted } from './disk/disk-id.ts';
import type { Disk } from '../features/kit/copy-record.ts';
import { logExpiry, logTrustChange } from './identity/grant-text.ts';
import { Keys } from './keys/keys.ts';
import type { ShownProcess } from '../cluster/discovery/port-watches.ts';
import { watchPort } from './discovery/watch-port.ts';
import type { Source } from '../cluster/discovery/source.ts';
import { SeedSource } from './discovery/seed-source.ts';
import { isLive } from '../membership/api/member.ts';
import { checkOptions } from '../cluster/options/options-schema.ts';
import { ROTATION_MESSAGE } from './keys/messages.ts';
import { RotationParticipant } from './keys/participant.ts';
import { readSecretFile } from './keys/secret-file.ts';
import type { OnFound } from './discovery/seeds.ts';
import type { Discovery } from './discovery/discover.ts';
import { DISCOVERY_QUERY, withoutVote } from './discovery/guest.ts';
import { isObserver } from '../membership/members/guest.ts';
import { historyAnswers } from './history/history-answers.ts';
import { MemberHistory } from './history/member-history.ts';
import { expandHome } from './files/text-file.ts';
import { userSecret } from './user-credentials.ts';

/** Platform with real sockets, DNS and timers, and the {@link Cluster} that runs on it. */
export class LiveCluster implements Platform {
  /** Not joined yet. */
  readonly cluster: Cluster;
  readonly options: CheckedOptions;
  readonly #seedSource: SeedSource;
  readonly #sharesPort: boolean;
  /** Addresses from the option `bind`. */
  readonly #binds: readonly Bind[];
  /** The same with the real ports, so that the next instance uses the same addresses. */
  #lastBinds: readonly Bind[];
  /** Network counters of the running instance, or of the last one. */
  counters = new Counters();
  readonly calls = new CallCounts();
  readonly tracing = TRACING;
  readonly impairments = new Impairments();
  /** Data directory of the running instance, or of the last one. */
  dataDir: DataDir | undefined;
  readonly history: MemberHistory;
  readonly keys: Keys;
  readonly #keyring: Keyring<NodeKey>;
  readonly builtInAnswers: BuiltInAnswers;
  readonly builtInHandlers: BuiltInHandlers;
  readonly credentials: Credentials;
  readonly startsAlone: Platform['startsAlone'];
  readonly wrapPromise?: WrapPromise;
  readonly #turn = new TurnBudget();
  #lockContext: AsyncLocalStorage<unknown> | undefined;
  /** Host of the running instance, or of the last one. */
  #host: LiveHost | undefined;
  readonly #processes: Platform['processes'];
  readonly #discovery: Discovery | undefined;
  /** Ends the work of the source for the running instance. */
  #unfollow: (() => void | Promise<void>) | undefined;
  /** A source repeats a few warnings at each check. */
  readonly #warnings = new ReportLimit();

  /**
   * @param discovery of a node without a given name
   * @throws UsageError for a wrong option
   */
  constructor(given: NamedOptions, discovery?: Discovery, startsAlone?: Platform['startsAlone']) {
    this.#discovery = discovery;
    this.startsAlone = startsAlone;
    const options = withSecret(checkOptions(given));
    this.options = options;
    this.#binds = [options.bind].flat().map((text) => parseBind(text));
    this.#lastBinds = this.#binds;
    this.#sharesPort = discovery?.source.sharesPort === true;
    this.#seedSource = new SeedSource(options, this.#binds, discovery !== undefined);
    const processes = discovery?.source.processes ?? this.#seedSource.processes;
    this.#processes = isObserver(options) ? withoutVote(processes) : processes;
    this.#keyring = keyringOf(options.secret ?? NO_ENCRYPTION.fingerprint);
    this.keys = new Keys(this.#keyring, (fingerprint) => this.#host?.forgetKey(fingerprint));
    this.keys.file = options.secretFile;
    this.credentials = new Credentials(options, (identity) => {
      if (this.#host?.isStopped !== false) return;
      const change = this.#host.call((protocol, env) => protocol.setIdentity(env, identity));
      logTrustChange(options.logger, change);
    });
    this.builtInAnswers = {
      ...historyAnswers(() => this.history),
      [KEYS_QUERY]: () => this.#keyring.fingerprints(),
      ...(discovery && { [DISCOVERY_QUERY]: () => true }),
      [MISSING_QUERY]: () => this.missing.slice(0, MISSING_MAX),
      [LOCK_STATE_QUERY]: () => this.cluster.lockStatus.state,
      [LOCK_BLOCK_QUERY]: () => this.locksBlocked ?? null,
      [UNREACHABLE_SEEDS_QUERY]: () => this.unreachableSeeds.slice(0, MISSING_MAX),
      [LOCK_AGES_QUERY]: ({ payload }) => this.#lockAges(new Set([payload].flat())),
      [REFEREE_BLOCK_QUERY]: () => (options.referee && this.cluster.lockStatus.why) ?? null,
    };
    this.builtInHandlers = { [ROTATION_MESSAGE]: (message) => participant.handleMessage(message) };
    this.cluster = new Cluster(this, options);
    this.history = new MemberHistory(this.cluster, Date.now, () => this.#host?.protocol);
    warnOfEarlyExit(this.cluster, this.calls, options.logger);
    if (options.guest) {
      this.wrapPromise = keepProcessFor;
      // A logger gets the event `closed`, which says the same.
      const warn = options.logger === undefined ? this.warn : () => {};
      leaveBeforeExit(this.cluster, () => this.missing.length > 0, warn);
    }
    const participant = new RotationParticipant({
      cluster: this.cluster,
      keys: this.keys,
      logger: options.logger,
      mayRotate: (name) => !options.identity || this.#mayEvict(name),
    });
    if (options.identity !== undefined) {
      this.cluster.on('member-failed', ({ member }) => {
        logExpiry(options.logger, member, this.grantOf(member.name));
      });
    }
    liveClusters.set(this.cluster, this);
  }

  readonly warn = (text: string): void =>
    process.emitWarning(printableLines(text), 'HearsayWarning');

  /** Warns through the logger, if there is one. */
  readonly warnOnce = (text: string): void => {
    if (this.#warnings.isFirst(text)) (this.options.logger ?? this).warn(text);
  };

  readonly detach = detach;
  readonly outerLocks = outerLocks();

  readonly watchCredentials: Credentials['watch'] = (report) => this.credentials.watch(report);

  /** Role and period of validity of a member. Undefined without identities. */
  grantOf(name: string): Grant | undefined {
    return this.#host?.protocol.grantOf(name);
  }

  /** Time since each departed member died or left, even if that was before this node joined. */
  tombstoneAges(): Map<string, number> {
    if (this.#host?.isStopped !== false) return new Map();
    return this.#host.call((protocol, { now }) => new Map(protocol.tombstoneAges(now)));
  }

  #lockAges(tokens: ReadonlySet<unknown>): Record<number, number> {
    return this.#host!.call((protocol, { now }) =>
      protocol.feature(locksFeature).calls.agesOf(now, tokens),
    );
  }

  #mayEvict(name: string): boolean {
    const member = this.cluster.members.get(name);
    return member !== undefined && isLive(member) && this.grantOf(name)?.role.evict === true;
  }

  /** Addresses of the sockets. Before they are open, those from the options. */
  get places(): readonly Address[] {
    return this.#lastBinds.map(({ ip, port }) => formatAddress(ip, port) ?? ip);
  }

  get processes(): Platform['processes'] {
    return this.#processes;
  }

  get isDiscovering(): boolean {
    return this.#discovery !== undefined;
  }

  get isBuild(): boolean {
    return this.#discovery?.isBuild === true;
  }

  get hasSavedData(): boolean {
    return this.dataDir?.info.blocked === false;
  }

  get disk(): Disk | undefined {
    return this.dataDir?.disk;
  }

  isDiskDeleted({ id, path }: Disk): boolean {
    const { processes } = this;
    return processes !== undefined && 'isRunning' in processes && isDiskDeleted(path, id);
  }

  get syncDisk(): Platform['syncDisk'] {
    return this.dataDir?.sync.bind(this.dataDir);
  }

  flushDisk(): Promise<void> | undefined {
    return this.dataDir?.written();
  }

  async open(options: NodeInstanceOptions): Promise<HearsayHost> {
    this.credentials.load();
    if (this.#host !== undefined) this.#readSecretFileAgain();
    const source = this.#discovery?.source;
    if (source?.prepare) await source.prepare();
    let host: LiveHost | undefined;
    const dir = await this.#openDataDir((blocked, why) => {
      host?.tell({ type: 'saving-blocked', blocked, why });
    });
    try {
      host = await this.#openHost(
        source?.sourceFor ? { ...options, awaitsSeeds: true } : options,
        dir,
      );
    } catch (error) {
      await dir?.close();
      throw error;
    }
    const { protocol } = host;
    dir?.setSnapshotSource(() => protocol.snapshot());
    this.#lastBinds = host.places.map((place) => ({ ip: ipOf(place), port: portOf(place) }));
    this.counters = host.counters;
    this.#seedSource.follow(host);
    host.on((event) => {
      if (event.type === 'loop-blocked' && event.count === 1) this.history.addPause(event.forMs);
    });
    this.#host = host;
    if (this.#discovery !== undefined) await this.#startDiscovery(host, this.#discovery);
    return host;
  }

  async #startDiscovery(host: LiveHost, { source, why }: Discovery): Promise<void> {
    const { keys, options } = this;
    try {
      this.#unfollow = source.follow?.(host, { options, keys, warn: this.warnOnce });
    } catch (error) {
      await host.stop();
      throw error;
    }
    const { cluster, logger, name } = options;
    logger?.info(
      `this node is ${name} at ${host.address} in the cluster ${cluster}; ` +
        `it looks for the others ${source.place}, because ${why}`,
    );
  }

  /** A rotation may have replaced the keys while this node was no member. */
  #readSecretFileAgain(): void {
    try {
      this.keys.readFileAgain();
    } catch (error) {
      this.options.logger?.warn(
        `this node is keeping its current keys: ${(error as Error).message}`,
      );
    }
  }

  async #openDataDir(onBlocked: DataDirOptions['onBlocked']): Promise<DataDir | undefined> {
    const { cluster, name, dataDir, logger } = this.options;
    if (dataDir === undefined) return undefined;
    const path = expandHome(dataDir);
    const onDamage = (text: string): void => logger?.warn(text);
    const hasIdentity = this.credentials.identity !== undefined;
    this.dataDir = await DataDir.open({ path, cluster, name, hasIdentity, onDamage, onBlocked });
    return this.dataDir;
  }

  async resolve(seeds: readonly string[], onFound?: OnFound): Promise<ResolvedSeeds> {
    return this.#seedSource.resolve(seeds, onFound);
  }

  sources(): Source[] {
    const node = { options: this.options, keys: this.keys, warn: this.warnOnce };
    const own = this.#discovery?.source.sourceFor?.(this.#host!, node);
    return [own ?? [], this.#seedSource.siblingSource ?? []].flat();
  }

  readonly watchPort: Platform['watchPort'] = (address, report) => {
    const { preset, tuning } = this.options;
    const probeTimeoutMs = tuning.probeTimeoutMs ?? PRESETS[preset].probeTimeoutMs;
    // Unlike a probe, it needs no time of the other process.
    return watchPort(address, probeTimeoutMs / 2, report, sourceIp(this.places, address));
  };

  /** Processes that are known to run, but are no live members here. */
  get missing(): ShownProcess[] {
    const all = this.#host?.isStopped === false ? this.#host.protocol.missing : [];
    return all.flatMap(({ address, name = null, sign }) => (sign ? { address, name, sign } : []));
  }

  /** What must answer before the map can be read. Empty if it can, or is on its way. */
  get mapAwaits(): readonly string[] {
    const doubt = this.#host?.isStopped === false ? this.#host.protocol.data.mapDoubt : undefined;
    return doubt?.unanswered ?? [];
  }

  get isViewPartial(): boolean {
    return this.#host?.isStopped === false && this.#host.protocol.isViewPartial(this.#host.now);
  }

  /** True if this node is a seed, and nothing runs at the other ones. */
  get isOnlySeed(): boolean {
    const candidates = this.#host?.protocol.candidates;
    return candidates?.isSeed === true && candidates.unanswered.length === 0;
  }

  /** Why this node gets no lock although it has asked for one, or can't use the map under it. */
  get locksBlocked(): string | undefined {
    const { state, why } = this.cluster.lockStatus;
    if (state === 'blocked') return why;
    return this.#host?.isStopped === false ? lockedMapWaitOf(this.#host.protocol) : undefined;
  }

  /** The `seeds` option, as addresses if possible, if this node has met none of them. */
  get unreachableSeeds(): readonly string[] {
    const { seeds } = this.options;
    const protocol = this.#host?.protocol;
    const addresses =
      (protocol?.liveWithoutGuests ?? 0) > 1 ? undefined : protocol?.candidates?.unmetSeeds;
    if (addresses === undefined || seeds.length === 0) return [];
    return addresses.length > 0 ? addresses : seeds;
  }

  beforeInput(delayMs: number, callback: () => void): void {
    setTimeout(detach, delayMs, callback).unref();
  }

  createContext<T>(): AsyncLocalStorage<T> {
    return (this.#lockContext ??= new AsyncLocalStorage()) as AsyncLocalStorage<T>;
  }

  keepContext(): ReturnType<typeof keepContext> {
    return this.#lockContext?.exit(keepContext) ?? keepContext();
  }

  now(): number {
    return performance.now();
  }

  wallMs(): number {
    return Date.now();
  }

  after(delayMs: number, callback: () => void): () => void {
    const inputs = (): number => this.#host?.counters.inputs ?? 0;
    return afterInput(delayMs, () => detach(callback), inputs, this.options.guest);
  }

  yieldIfBusy(): Promise<void> | undefined {
    return this.#turn.yieldIfBusy();
  }

  afterMicrotasks(callback: () => void): void {
    process.nextTick(callback);
  }

  async #openHost(start: NodeInstanceOptions, dir: DataDir | undefined): Promise<LiveHost> {
    const { name, cluster, preset, tuning, insecure, transport } = this.options;
    const advertise = await this.#seedSource.advertised.resolve();
    const { identity } = this.credentials;
    const openAt = async (bind: readonly Bind[]): Promise<LiveHost> =>
      openHost({
        design: hearsay,
        config: (place) => {
          const wanted = tuning.packetBytesMax ?? PRESETS[preset].packetBytesMax;
          const packetBytesMax = Math.min(wanted, place.packetBytesMax);
          const limits = { packetBytesMax, eventBytesMax: tuning.eventBytesMax ?? eventBudget() };
          return hearsayConfig({ ...tuning, ...start, ...limits, name, identity }, preset);
        },
        cluster,
        bind,
        transport,
        insecure,
        compress: this.options.compress,
        unref: this.options.guest,
        impairments: this.impairments,
        ...(advertise && { advertise }),
        keyring: this.#keyring,
        tls: () => this.credentials.tls,
        ...(dir && {
          saved: () => dir.records,
          log: (record, durable) => saveRecord(dir, record, durable),
        }),
        onClosed: async () => {
          const unfollow = this.#unfollow;
          this.#unfollow = undefined;
          await Promise.all([unfollow?.(), dir?.close()]);
        },
      });
    const first = this.#sharesPort ? this.#binds : this.#lastBinds;
    try {
      return await openAt(first);
    } catch (error) {
      const isPortInUse = error instanceof HearsayError && error.code === 'PORT_IN_USE';
      if (isPortInUse && this.#sharesPort) return openAt(first.map(({ ip }) => ({ ip, port: 0 })));
      if (first === this.#binds || !isPortInUse) throw error;
      return openAt(this.#binds); // `bind` allows any port, and the last one is in use now.
    }
  }
}

/** Asks for the processes that a member misses. */
export const MISSING_QUERY = 'hearsay:missing';
/** So many fit into an answer, even with long names. */
const MISSING_MAX = 100;
/** Lets an agent learn whether there is a leader, without starting an election. */
export const LOCK_STATE_QUERY = 'hearsay:lock-state';
/** These two ask a member what keeps it from working, for `hearsay status`. */
export const LOCK_BLOCK_QUERY = 'hearsay:lock-block';
export const UNREACHABLE_SEEDS_QUERY = 'hearsay:unreachable-seeds';
/** Asks a member how long it has held the locks with some tokens. */
export const LOCK_AGES_QUERY = 'hearsay:lock-ages';
/** Asks why a member that has a referee gets no lock. */
export const REFEREE_BLOCK_QUERY = 'hearsay:referee-block';

const liveClusters = new WeakMap<Cluster, LiveCluster>();

/** @throws UsageError BAD_OPTION for a simulated node, which has no keys */
export function liveClusterOf(what: string, cluster: Cluster): LiveCluster {
  const live = liveClusters.get(cluster);
  if (live !== undefined) return live;
  throw new UsageError('BAD_OPTION', `${what}: pass the result of joinCluster on a real network`);
}

/** The user's secret doesn't become `secretFile`: a rotation would change it for other clusters. */
function withSecret(options: CheckedOptions): CheckedOptions {
  const { insecure, secret, secretFile } = options;
  if (secret !== undefined) return options; // An agent has read its file already.
  if (secretFile !== undefined)
    return { ...options, secret: readSecretFile('secretFile', secretFile) };
  return insecure ? options : { ...options, secret: userSecret().text };
}

/**
 * Throws, and so stops the node, if its generation cannot be saved: a later instance could not
 * supersede it. Votes are safe without a disk, and `saving-blocked` reports the failure.
 */
function saveRecord(dir: DataDir, record: LogRecord, durable: boolean): void {
  if (!durable || !isFeatureRecord(record)) return dir.append(record, durable);
  try {
    dir.append(record, !dir.info.blocked);
  } catch {
    // The next snapshot contains the record.
  }
}

function parseBind(text: string): Bind {
  const { host, port } = parseHostPort(text, PORT_DEFAULT) ?? { host: text, port: 0 };
  return { ip: host, port };
}

/** The default of `tuning.eventBytesMax`. Without a container, the limit is 0 or undefined. */
function eventBudget(): number {
  const limitBytes = process.constrainedMemory?.() || Infinity;
  return Math.min(PRESETS.lan.eventBytesMax, Math.floor(limitBytes * EVENT_MEMORY_SHARE));
}

/** 21 MiB of 256. Dropped events stay in memory until a collection, which may double that. */
const EVENT_MEMORY_SHARE = 1 / 12;
