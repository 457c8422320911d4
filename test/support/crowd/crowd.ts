/** Plays up to 10,000 members toward a few real nodes, over real sockets. See `test/README.md`. */
import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { HearsayMessage } from '../../../src/cluster/protocol/features.ts';
import { isLive } from '../../../src/core/index.ts';
import { SERVICE_PREFIX, type ServiceEntry } from '../../../src/features/services/instance.ts';
import { DISCOVERY_QUERY } from '../../../src/live/discovery/guest.ts';
import type { MemberUpdate, Tags } from '../../../src/membership/members/member-info.ts';
import { hasTags } from '../../../src/membership/members/member-info.ts';
import { Gossip } from './gossip.ts';
import { typicalProfile, type CrowdMember, type Profile } from './member.ts';
import { Roster } from './roster.ts';
import { States } from './states.ts';
import { Wire, type Exchange } from './wire.ts';

export interface CrowdOptions {
  /** Changes a member's name, tags or services. */
  readonly profile?: (typical: Profile, index: number) => Partial<Profile>;
  /** How long the members have been running. Default: six hours. */
  readonly uptimeMs?: number;
}

export interface FailOptions {
  /** They time out, and are suspected for this long first. By default they crash. */
  readonly suspectMs?: number;
  /** Backdates the tombstones. */
  readonly ageMs?: number;
}

type Some = readonly CrowdMember[];

/** Each operation resolves when all real nodes have received it. */
export class Crowd {
  readonly members: Some;
  readonly #wire = new Wire(CLUSTER, (message, exchange) => this.#handle(message, exchange));
  readonly #roster = new Roster(this.#wire.book);
  readonly #states = new States();
  readonly #gossip = new Gossip((to, message) => {
    const speaker = this.members.find(({ isUp }) => isUp);
    if (speaker !== undefined) this.#wire.send(speaker, to, message);
  });
  readonly #byAddress: ReadonlyMap<string, CrowdMember>;
  /** A node that is never probed would conclude that it's unreachable. */
  readonly #probes = setInterval(() => void this.#gossip.spreadUpdates([]), PROBE_INTERVAL_MS);

  static async start(size: number, options: CrowdOptions = {}): Promise<Crowd> {
    const crowd = new Crowd(size, options);
    try {
      for (const member of crowd.members) await crowd.#wire.listen(member);
      await crowd.recover(crowd.members);
      await crowd.report(crowd.members);
      return crowd;
    } catch (error) {
      crowd.close();
      throw error;
    }
  }

  private constructor(size: number, { profile, uptimeMs = 6 * 3_600_000 }: CrowdOptions) {
    this.members = Array.from({ length: size }, (_, i) => ({
      ...typicalProfile(i),
      ...profile?.(typicalProfile(i), i),
      ...this.#wire.endpoint(i),
      ...newInstance(Date.now() - uptimeMs),
    }));
    this.#byAddress = new Map(this.members.map((member) => [member.address, member]));
  }

  get seed(): string {
    return this.members.find(({ isUp }) => isUp)!.address;
  }

  /** Options for `joinCluster` or `Agent.open`, apart from the name. */
  get joinOptions() {
    return { cluster: CLUSTER, seeds: [this.seed], bind: '127.0.0.1:0', insecure: true };
  }

  /** Flags for `hearsay agent`. */
  get agentFlags(): string[] {
    return ['--cluster', CLUSTER, '--join', this.seed, '--insecure'];
  }

  where(tags: Tags): CrowdMember[] {
    return this.members.filter((member) => hasTags(member.tags, tags));
  }

  async fail(members: Some, { suspectMs, ageMs = 0 }: FailOptions = {}): Promise<void> {
    for (const member of members) member.isUp = false;
    const met = suspectMs === undefined ? 'refused' : 'silence';
    const witnesses = this.members.filter(({ isUp }) => isUp).slice(0, ACCUSERS);
    if (witnesses.length === 0) return; // The real nodes have to find out for themselves.
    const accusers = witnesses.map(({ name }) => ({ by: name, met }) as const);
    if (suspectMs !== undefined) {
      await this.#announce(members, { status: 'suspect', accusers });
      await sleep(suspectMs);
    }
    await this.#announce(members, { status: 'dead', accusers, ageMs });
  }

  async leave(members: Some): Promise<void> {
    for (const member of members) member.isUp = false;
    await this.#announce(members, { status: 'left' });
  }

  /** Announces the same instances as alive, as after a partition or a change of tags. */
  async recover(members: Some, tags: Tags = {}): Promise<void> {
    for (const member of members) {
      member.isUp = true;
      member.incarnation++;
      member.tags = { ...member.tags, ...tags };
    }
    await this.#announce(members);
  }

  /** Starts new instances under the same names. */
  async restart(members: Some, tags: Tags = {}): Promise<void> {
    for (const member of members) {
      this.#states.forget(member.nodeId);
      Object.assign(member, newInstance(Math.max(Date.now(), member.generation + 1)));
    }
    await this.recover(members, tags);
    await this.report(members);
  }

  /** Lets the members leave, and starts others with new names, as Kubernetes does. */
  async replace(members: Some, tags: Tags = {}): Promise<void> {
    await this.leave(members);
    for (const member of members) member.name += `-${member.nodeId.slice(0, 4)}`;
    await this.restart(members, tags);
  }

  /** Rewrites the members' offers, such as with `{ load: 3 }` or `{ why: 'disk full' }`. */
  async report(members: Some, fields: Partial<ServiceEntry> = {}): Promise<void> {
    const entries = [{ port: 8080, tags: {}, weight: 1, load: 0, ...fields }];
    const written = members.flatMap(({ nodeId, services }) =>
      services.map((name) =>
        this.#states.write(nodeId, SERVICE_PREFIX + name, { nodeId, entries }),
      ),
    );
    await this.#gossip.spreadEntries(written);
  }

  close(): void {
    clearInterval(this.#probes);
    this.#gossip.audience.clear();
    this.#wire.close();
  }

  #announce(members: Some, fate?: Partial<MemberUpdate>): Promise<void> {
    return this.#gossip.spreadUpdates(members.map((member) => this.#roster.record(member, fate)));
  }

  #handle(message: HearsayMessage, exchange: Exchange): void {
    const { from, reply, stream } = exchange;
    if ('updates' in message) for (const update of message.updates) this.#learn(update);
    this.#roster.handle(message, exchange);
    this.#states.handle(message, exchange);
    if (message.type === 'join') this.#gossip.audience.set(message.info.name, from);
    else if (message.type === 'ack') this.#gossip.handleAck(message.seq);
    else if (message.type === 'ping') reply({ type: 'ack', seq: message.seq, updates: [] });
    else if (message.type === 'probe') stream({ type: 'ack', seq: message.seq, updates: [] });
    else if (message.type === 'ping-request') {
      const isDown = this.#byAddress.get(this.#wire.book.addressOf(message.target))?.isUp === false;
      const ack = { type: 'ack', seq: message.seq, updates: [] } as const;
      reply(isDown ? { ...ack, type: 'nack', failure: 'silence' } : ack);
    } else if (message.type === 'query') {
      // A guest only stays if a member answers this query.
      const outcome = message.name === DISCOVERY_QUERY ? 'answered' : 'no-handler';
      reply({ type: 'query-receipt', id: message.id, of: 'query' });
      reply({ type: 'query-answer', id: message.id, outcome, value: new Uint8Array() });
    }
  }

  /** Refutes false suspicions, and tells the real nodes about each other. */
  #learn(update: MemberUpdate): void {
    if (!this.#roster.merge(update)) return;
    const { info, status } = update;
    const member = this.#byAddress.get(this.#wire.book.addressOf(info.peer));
    if (member === undefined) {
      if (!isLive(status)) this.#gossip.audience.delete(info.name);
      void this.#gossip.spreadUpdates([update]);
    } else if (member.isUp && member.nodeId === info.nodeId) void this.recover([member]);
  }
}

function newInstance(generation: number) {
  return { nodeId: randomBytes(8).toString('hex'), generation, incarnation: -1, isUp: false };
}

const CLUSTER = 'crowd';
/** The default of real members. */
const PROBE_INTERVAL_MS = 1000;
/** Enough to confirm a suspicion. */
const ACCUSERS = 4;
