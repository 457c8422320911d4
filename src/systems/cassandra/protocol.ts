import { ANYONE, NOBODY } from '../../core/index.ts';
import type {
  Address,
  Book,
  Env,
  LogRecord,
  MemberView,
  Peer,
  Protocol,
  SendFailure,
  Design,
} from '../../core/index.ts';
import { ListedMembers } from '../listed-members.ts';
import { loadSavedNode, saveAddress, saveStart, type SavedNode } from '../saved-node.ts';
import { stopAfterLeaving } from '../member-event.ts';
import { TCP_MESSAGE_BYTES_MAX } from '../fields.ts';
import { ArrivalWindow } from './arrival-window.ts';
import type { CassandraConfig } from './config.ts';
import { Endpoints, viewOf, type Endpoint } from './endpoints.ts';
import {
  digestOf,
  updateAfter,
  versionOf,
  VERSION_MAX,
  type CassandraEvent,
  type CassandraMessage,
  type Digest,
  type EndpointState,
  type StateUpdate,
} from './messages.ts';
import { cassandraCodec } from './codec.ts';

export type CassandraEnv = Env<CassandraMessage, CassandraEvent>;

type DigestAck = Extract<CassandraMessage, { type: 'ack' }>;

const Timer = { Gossip: 0, ShadowRound: 1 } as const;

/** Apache Cassandra 5.0's gossip protocol. See the README for details and omissions. */
export class CassandraProtocol
  extends ListedMembers
  implements Protocol<CassandraMessage, CassandraEvent>
{
  readonly #config: CassandraConfig;
  readonly #book: Book;
  readonly #saved: SavedNode;
  readonly #endpoints = new Endpoints();
  /** Removed addresses, and the time until which gossip about them is ignored. */
  readonly #quarantined = new Map<Address, number>();
  #seeds: readonly Peer[] = [];
  #isInShadowRound = true;
  /** Other seeds that are in their shadow round, too. */
  readonly #startingSeeds = new Set<Address>();
  #own: EndpointState;
  #rounds = 0;
  #checkedMs = -Infinity;
  #pausedMs = -Infinity;
  /** Time at which this node stops, because it has left. */
  #stopAtMs = Infinity;

  constructor(config: CassandraConfig, book: Book, saved: Iterable<LogRecord>) {
    super();
    this.#config = config;
    this.#book = book;
    this.#saved = loadSavedNode(saved);
    const details = { name: config.name, peer: NOBODY, status: 'normal', version: 1 } as const;
    this.#own = { address: '', generation: 0, heartbeat: 0, details };
  }

  start(env: CassandraEnv): void {
    const generation = saveStart(this.#saved, env, 1000);
    const address = this.#book.addressOf(env.self);
    const details = { ...this.#own.details, peer: env.self };
    this.#own = { ...this.#own, address, generation, details };
    this.#seeds = this.#config.seeds
      .filter((seed) => seed !== address)
      .map((seed) => this.#book.peer(seed, ANYONE))
      .filter((seed) => env.keep(seed));
    this.#askSeeds(env, 0);
  }

  receive(env: CassandraEnv, from: Peer, message: CassandraMessage): void {
    switch (message.type) {
      case 'syn':
        return this.#handleSyn(env, from, message.digests);
      case 'ack':
        if (this.#isInShadowRound) this.#handleShadowAck(env, from, message.states.length > 0);
        else this.#handleAck(env, from, message);
        return;
      case 'ack2':
        return this.#applyAll(env, message.states);
      case 'echo':
        return env.sendReliably(from, { type: 'echo-reply' }, 0);
      case 'echo-reply': {
        const endpoint = this.#endpoints.get(this.#book.addressOf(from));
        if (endpoint?.state.details.peer === from) this.#handleEchoReply(env, endpoint);
      }
    }
  }

  wake(env: CassandraEnv, timer: number, arg: number): void {
    if (timer === Timer.ShadowRound) {
      if (this.#isInShadowRound) this.#askSeeds(env, arg);
      return;
    }
    if (env.now >= this.#stopAtMs) {
      stopAfterLeaving(env);
      return;
    }
    this.#rounds++;
    this.#own = { ...this.#own, heartbeat: Math.min(versionOf(this.#own) + 1, VERSION_MAX) };
    this.#sendGossip(env);
    this.#checkFailures(env);
    env.after(this.#config.gossipIntervalMs, Timer.Gossip);
  }

  /** Cassandra connects to addresses, not to specific instances. */
  unreachable(env: CassandraEnv, peer: Peer, _token: number, why: SendFailure): void {
    const endpoint = this.#endpoints.get(this.#book.addressOf(peer));
    if (endpoint !== undefined) endpoint.echoSentMs = -Infinity;
    if (why === 'gone') this.#sendSyn(env, this.#book.anyoneAt(peer));
  }

  /** Gossips the status `left` for the ring delay, then stops. */
  leave(env: CassandraEnv): void {
    if (this.#stopAtMs < Infinity) return;
    const version = versionOf(this.#own) + 1;
    this.#own = { ...this.#own, details: { ...this.#own.details, status: 'left', version } };
    this.#stopAtMs = env.now + this.#config.ringDelayMs;
    if (this.#endpoints.routes('alive').length === 0) stopAfterLeaving(env);
    else this.#sendGossip(env);
  }

  /** Adds members without events, for simulations that start with a full member list. */
  loadMembers(env: CassandraEnv, states: Iterable<EndpointState>): void {
    for (const state of states) {
      if (state.address === this.#own.address || !env.keep(state.details.peer)) continue;
      this.#endpoints.set({ ...this.#newEndpoint(env, state), status: 'alive' });
    }
  }

  get ownState(): EndpointState {
    return this.#own;
  }

  get rounds(): number {
    return this.#rounds;
  }

  *members(): Iterable<MemberView> {
    yield viewOf(this.#own, this.#own.details.status === 'left' ? 'left' : 'alive');
    for (const { state, status } of this.#endpoints.values())
      if (status !== 'new') yield viewOf(state, status);
  }

  // Start.

  /**
   * The shadow round: a node gossips only after a seed has answered. From the second attempt on, it
   * also asks the nodes that an earlier instance knew.
   */
  #askSeeds(env: CassandraEnv, attempt: number): void {
    const known = [...this.#seeds, ...this.#savedPeers()];
    const isLate = attempt * SHADOW_RETRY_MS > this.#config.ringDelayMs;
    if (known.length === 0 || (this.#isSeed && isLate)) {
      this.#startGossip(env);
      return;
    }
    for (const to of attempt === 0 ? this.#seeds : known)
      env.sendReliably(to, { type: 'syn', digests: [] }, 0);
    env.after(SHADOW_RETRY_MS, Timer.ShadowRound, attempt + 1);
  }

  /** Seeds that start together need not wait for each other. */
  #handleShadowAck(env: CassandraEnv, from: Peer, hasStates: boolean): void {
    if (!hasStates) this.#startingSeeds.add(this.#book.addressOf(from));
    const isFirst = this.#isSeed && this.#startingSeeds.size === this.#seeds.length;
    if (hasStates || isFirst) this.#startGossip(env);
  }

  #startGossip(env: CassandraEnv): void {
    this.#isInShadowRound = false;
    env.after(this.#config.gossipIntervalMs, Timer.Gossip);
  }

  get #isSeed(): boolean {
    return this.#seeds.length === 0 || this.#config.seeds.includes(this.#own.address);
  }

  /** Nodes that an earlier instance knew, and this one does not. */
  #savedPeers(): Peer[] {
    return [...this.#saved.addresses]
      .filter((address) => this.#stateOf(address) === undefined)
      .map((address) => this.#book.peer(address, ANYONE));
  }

  // Gossip.

  /**
   * A round: one random live node, perhaps one that is down, and perhaps a seed, so that separated
   * parts of the cluster find each other.
   */
  #sendGossip(env: CassandraEnv): void {
    const live = this.#endpoints.routes('alive');
    const down = [...this.#endpoints.routes('dead'), ...this.#savedPeers()];
    const first = this.#sendSynToOneOf(env, live);
    if (env.random.float() < down.length / (live.length + 1)) this.#sendSynToOneOf(env, down);
    const isSeed = first !== undefined && this.#seeds.includes(this.#book.anyoneAt(first));
    if (isSeed && live.length >= this.#seeds.length) return;
    const share = live.length === 0 ? 1 : this.#seeds.length / (live.length + down.length);
    if (env.random.float() <= share) this.#sendSynToOneOf(env, this.#seeds);
  }

  #sendSynToOneOf(env: CassandraEnv, routes: readonly Peer[]): Peer | undefined {
    if (routes.length === 0) return undefined;
    const to = routes[env.random.below(routes.length)]!;
    this.#sendSyn(env, to);
    return to;
  }

  #sendSyn(env: CassandraEnv, to: Peer): void {
    const digests = [digestOf(this.#own)];
    for (const { state } of this.#endpoints.values()) digests.push(digestOf(state));
    env.sendReliably(to, { type: 'syn', digests }, 0);
  }

  #handleSyn(env: CassandraEnv, from: Peer, digests: readonly Digest[]): void {
    const requests: Digest[] = [];
    const states: StateUpdate[] = [];
    if (this.#isInShadowRound && digests.length > 0) return;
    if (!this.#isInShadowRound && digests.length === 0)
      states.push(this.#own, ...[...this.#endpoints.values()].map(({ state }) => state));
    for (const { address, generation, version } of digests) {
      const state = this.#stateOf(address);
      if (state === undefined || generation > state.generation) {
        requests.push({ address, generation, version: 0 });
      } else if (generation < state.generation) {
        states.push(state);
      } else if (version > versionOf(state)) {
        requests.push(digestOf(state));
      } else if (version < versionOf(state)) {
        states.push(updateAfter(state, version));
      }
    }
    env.sendReliably(from, { type: 'ack', requests, states }, 0);
  }

  /** A node that is asked for its own state sends all of it, though only the heartbeat is new. */
  #handleAck(env: CassandraEnv, from: Peer, { states, requests }: DigestAck): void {
    this.#applyAll(env, states);
    const updates = requests.flatMap(({ address, version }) => {
      const state = this.#stateOf(address);
      if (state === undefined) return [];
      return [updateAfter(state, state === this.#own ? 0 : version)];
    });
    env.sendReliably(from, { type: 'ack2', states: updates }, 0);
  }

  #stateOf(address: Address): EndpointState | undefined {
    return address === this.#own.address ? this.#own : this.#endpoints.get(address)?.state;
  }

  #applyAll(env: CassandraEnv, updates: readonly StateUpdate[]): void {
    for (const update of updates) this.#apply(env, update);
  }

  #apply(env: CassandraEnv, update: StateUpdate): void {
    const { address, generation, heartbeat, details } = update;
    if (address === this.#own.address || this.#isQuarantined(env, address)) return;
    if (generation > env.wallMs / 1000 + GENERATION_LEAD_MAX_S) return;
    const known = this.#endpoints.get(address);
    if (known === undefined || generation > known.state.generation) {
      if (details !== undefined) this.#add(env, known, { ...update, details });
      return;
    }
    const { state } = known;
    if (generation < state.generation) return;
    if (Math.max(heartbeat, details?.version ?? 0) > versionOf(state)) {
      known.arrivals.add(env.now);
      const isChanged = details !== undefined && details.version > state.details.version;
      known.state = {
        ...state,
        heartbeat: Math.max(heartbeat, state.heartbeat),
        details: isChanged ? { ...details, peer: state.details.peer } : state.details,
      };
    }
    this.#checkStatus(env, known);
  }

  /** Adds a node that is new, or has restarted, or moved to another address. */
  #add(env: CassandraEnv, before: Endpoint | undefined, state: EndpointState): void {
    const { name, peer } = state.details;
    const namesake = this.#endpoints.named(name);
    if (name === this.#config.name || (namesake && isNewer(namesake.state, state))) return;
    if (!env.keep(peer)) return;
    for (const old of new Set([before, namesake])) {
      if (old === undefined) continue;
      this.#endpoints.delete(old);
      env.forget(old.state.details.peer);
      if (old !== before) this.#quarantine(env, old.state.address);
    }
    const endpoint = this.#newEndpoint(env, state, before);
    this.#endpoints.set(endpoint);
    saveAddress(this.#saved, env, state.address);
    this.#checkStatus(env, endpoint);
  }

  /** The intervals of a node count on after a restart, unless it was down. */
  #newEndpoint(env: CassandraEnv, state: EndpointState, before?: Endpoint): Endpoint {
    const isKept = before?.status === 'alive';
    if (isKept) before.arrivals.add(env.now);
    const arrivals = isKept
      ? before.arrivals
      : new ArrivalWindow(env.now, 2 * this.#config.gossipIntervalMs);
    return { state, status: 'new', arrivals, echoSentMs: -Infinity };
  }

  /** Removes a node that has left. Asks one that is not up, but sends heartbeats. */
  #checkStatus(env: CassandraEnv, endpoint: Endpoint): void {
    const { state, status } = endpoint;
    if (status === 'left' || (status === 'alive' && state.details.status === 'normal')) return;
    if (state.details.status === 'left') {
      endpoint.status = 'left';
      this.#quarantine(env, state.address);
      if (status !== 'new') env.emit({ type: 'member-left', member: viewOf(state, 'left') });
    } else if (env.now - endpoint.echoSentMs >= ECHO_TIMEOUT_MS) {
      endpoint.echoSentMs = env.now;
      env.sendReliably(state.details.peer, { type: 'echo' }, 0);
    }
  }

  #handleEchoReply(env: CassandraEnv, endpoint: Endpoint): void {
    const { state, status } = endpoint;
    if (status === 'alive' || status === 'left') return;
    endpoint.status = 'alive';
    endpoint.echoSentMs = -Infinity;
    const type = status === 'new' ? 'member-joined' : 'member-rejoined';
    env.emit({ type, member: viewOf(state, 'alive') });
  }

  /** After a pause of this process, it waits for new heartbeats before it judges others. */
  #checkFailures(env: CassandraEnv): void {
    if (env.now - this.#checkedMs > PAUSE_MS && this.#checkedMs > 0) this.#pausedMs = env.now;
    this.#checkedMs = env.now;
    if (env.now - this.#pausedMs < PAUSE_MS) return;
    for (const endpoint of this.#endpoints.values()) {
      if (endpoint.status !== 'alive') continue;
      if (endpoint.arrivals.phi(env.now) <= this.#config.phiThreshold) continue;
      endpoint.status = 'dead';
      const member = viewOf(endpoint.state, 'dead');
      env.emit({ type: 'member-failed', member, own: true });
    }
  }

  #quarantine(env: CassandraEnv, address: Address): void {
    this.#quarantined.set(address, env.now + 2 * this.#config.ringDelayMs);
  }

  #isQuarantined(env: CassandraEnv, address: Address): boolean {
    const untilMs = this.#quarantined.get(address);
    if (untilMs === undefined) return false;
    if (env.now < untilMs) return true;
    this.#quarantined.delete(address);
    return false;
  }
}

/** True if `a` is the later instance of two with one name. */
function isNewer(a: EndpointState, b: EndpointState): boolean {
  if (a.generation !== b.generation) return a.generation > b.generation;
  return a.address > b.address;
}

/** A generation that is further ahead of the clock is wrong: one year. */
const GENERATION_LEAD_MAX_S = 365 * 86_400;
const ECHO_TIMEOUT_MS = 10_000;
const SHADOW_RETRY_MS = 5000;
/** Both the shortest pause that counts, and the time without judgement after it. */
const PAUSE_MS = 5000;

/** Apache Cassandra's gossip protocol. */
export const cassandra: Design<
  CassandraConfig,
  CassandraMessage,
  CassandraEvent,
  Book,
  CassandraProtocol
> = {
  name: 'cassandra',
  streamBytesMax: TCP_MESSAGE_BYTES_MAX,
  share: (book) => book,
  codec: cassandraCodec,
  create: (config, book, saved = []) => new CassandraProtocol(config, book, saved),
};
