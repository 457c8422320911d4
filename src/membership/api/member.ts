import type { Member as Snapshot } from '../contract/events.ts';
import type { ProbeRecord } from '../swim/probe-records.ts';

/** A process in the cluster's member list. It's a snapshot, so read it again for current values. */
export interface Member extends Omit<Snapshot, 'peer'> {
  /** Smoothed round-trip time of this node's pings, in ms. Absent before the first reply. */
  readonly rttMs?: number;
  /** This node's last probe of the member. Absent before the first probe, and in events. */
  readonly probe?: ProbeRecord;
}

type Draft = { -readonly [Field in keyof Member]: Member[Field] };

/** Removes `peer`, which is only valid inside this process. */
export function publicMember(snapshot: Omit<Snapshot, 'peer'>, probe?: ProbeRecord): Member {
  const { name, address, nodeId, status, quality, tags, streams, start, counter } = snapshot;
  const member: Draft = { name, address, nodeId, status, quality, tags, streams, start, counter };
  // Assignments, because spreads are many times slower and this runs for every listed member.
  if (snapshot.trouble !== undefined) member.trouble = snapshot.trouble;
  if (probe?.rttMs !== undefined) member.rttMs = probe.rttMs;
  if (probe !== undefined) member.probe = probe;
  return member;
}

/** True if the member is alive, or suspect but not yet declared dead. */
export function isLive(member: Pick<Member, 'status'>): boolean {
  return member.status === 'alive' || member.status === 'suspect';
}

/** The sound members; all if none is sound, because an unsound member is better than none. */
export function preferSound(members: readonly Member[]): readonly Member[] {
  const sound = members.filter(({ quality }) => quality !== 'unsound');
  return sound.length > 0 ? sound : members;
}
