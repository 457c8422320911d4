/** What a burst needs from a design, in addition to its adapter. */
import { hashText, isLive, mix32, type Env, type Status } from '../../../core/index.ts';
import { makeMemberInfo, NO_ACCUSERS } from '../../../membership/members/member-info.ts';
import type { MemberInfo, Tags } from '../../../membership/members/member-info.ts';
import type { SimHost } from '../../../sim/sim-host.ts';
import type { DesignAdapter, MemberProtocol, Tuning } from '../../designs/adapter.ts';
import { departures } from '../../designs/hearsay/hearsay-history.ts';
import { hearsayAdapter } from '../../designs/hearsay.ts';
import { serfAdapter } from '../../designs/serf.ts';

export interface BurstDesign<C, M, E, S, P extends MemberProtocol<M, E>> {
  readonly adapter: DesignAdapter<C, M, E, S, P>;
  /** True if members hold connections to each other that reveal a crash. */
  readonly hasWatches: boolean;
  withTags(tuning: Tuning, bytes: number): Tuning;
  changeTags(protocol: P, env: Env<M, E>, bytes: number): void;
  statusOf(protocol: P, name: string): Status | undefined;
  /** Covers the live members with their instances and incarnations. */
  checksum(protocol: P): number;
  /** What a member that is listed as live adds to the checksum. */
  hashOf(protocol: P, name: string): number;
  /** Gossip that declares these members dead. */
  deaths(members: readonly P[]): M;
  /** Gossip about members that resembled `model`, and left one second apart. */
  departures?(model: SimHost<P, M, E>, count: number): M;
}

export const hearsayBursts = burstDesign(hearsayAdapter, {
  hasWatches: true,
  withTags: (tuning, bytes) => ({
    ...tuning,
    hearsay: { ...tuning.hearsay, tags: paddedTags('1', bytes) },
  }),
  changeTags: (protocol, env, bytes) => protocol.setTags(env, paddedTags('2', bytes)),
  statusOf: (protocol, name) => protocol.member(name)?.status,
  checksum: (protocol) => protocol.checksum(),
  hashOf(protocol, name) {
    const { counter: incarnation, nodeId, start: generation } = protocol.member(name)!;
    return makeMemberInfo({ ...protocol.info, name, nodeId, generation, incarnation }).hash;
  },
  deaths: (members) => ({
    type: 'gossip',
    updates: members.map(({ info }) => ({ info, status: 'dead', accusers: NO_ACCUSERS, ageMs: 0 })),
  }),
  departures: ({ protocol }, count) => ({ type: 'gossip', updates: departures(protocol, count) }),
});

export const serfBursts = burstDesign(serfAdapter, {
  hasWatches: false,
  withTags: (tuning, bytes) => ({
    ...tuning,
    serf: { ...tuning.serf, meta: new Uint8Array(bytes) },
  }),
  changeTags: (protocol, _env, bytes) => protocol.setMeta(new Uint8Array(bytes).fill(1)),
  statusOf: (protocol, name) => protocol.record(name)?.state,
  checksum(protocol) {
    let sum = 0;
    for (const record of protocol.records)
      if (isLive(record.state)) sum = (sum + serfHash(record)) | 0;
    return sum;
  },
  hashOf: (protocol, name) => serfHash(protocol.record(name)!),
  deaths: (members) => ({
    type: 'gossip',
    updates: members.map(({ ownMember: { name, incarnation } }) => ({
      type: 'dead',
      name,
      incarnation,
      from: '',
    })),
  }),
});

function burstDesign<C, M, E, S, P extends MemberProtocol<M, E>>(
  adapter: DesignAdapter<C, M, E, S, P>,
  parts: NoInfer<Omit<BurstDesign<C, M, E, S, P>, 'adapter'>>,
): BurstDesign<C, M, E, S, P> {
  return { adapter, ...parts };
}

function serfHash(record: Pick<MemberInfo, 'name' | 'peer' | 'incarnation'>): number {
  return hashText(record.name, mix32(mix32(record.peer) + record.incarnation));
}

/** One tag that takes `bytes`, including its key and two lengths. */
function paddedTags(version: string, bytes: number): Tags {
  return { v: version.padEnd(bytes - 3, 'x') };
}
