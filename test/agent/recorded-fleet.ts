/** Feeds changes of members to the real history and summary of an agent, in simulated time. */
import { RECENT_MS, type Facts } from '../../src/agent/client/status/facts.ts';
import { findings } from '../../src/agent/client/status/findings.ts';
import { summarize } from '../../src/agent/client/status/summarize.ts';
import { MemberHistory } from '../../src/live/history/member-history.ts';
import type { Member } from '../../src/membership/api/member.ts';
import { MINUTE, NOW } from './status-facts.ts';

export class RecordedFleet {
  now = NOW;
  readonly #members = new Map<string, Member>();
  readonly #endedAt = new Map<string, number>();
  readonly #listeners = new Map<string, (event: object) => void>();
  readonly #counts = { size: 0 };
  readonly #history = new MemberHistory(
    {
      on: this.#listeners.set.bind(this.#listeners),
      members: Object.assign(this.#counts, { get: (name: string) => this.#members.get(name) }),
      self: { start: 0 },
      load: { suspicions: 0 },
    } as never,
    () => this.now,
  );

  live(where = {}): Member[] {
    return [...this.#members.values()].filter(
      ({ status, tags }) =>
        status === 'alive' && Object.entries(where).every(([key, value]) => tags[key] === value),
    );
  }

  wait(minutes: number): void {
    this.now += minutes * MINUTE;
  }

  /** Adds a member, or a new life of one with the same name. */
  join(name: string, host: number, tags: Member['tags']): Member {
    const address = `10.0.${host >> 8}.${host & 255}:7946`;
    const member = { name, address, tags, status: 'alive', quality: 'sound', start: this.now };
    const type = this.#members.has(name) ? 'member-rejoined' : 'member-joined';
    return this.#set(member as Member, { type, why: 'restarted' });
  }

  fail(members: Member[], met = 'refused'): Member[] {
    return members.map((member) =>
      this.#set({ ...member, status: 'dead' }, { type: 'member-failed', accusers: [{ met }] }),
    );
  }

  leave(members: Member[]): void {
    for (const member of members) this.#set({ ...member, status: 'left' }, { type: 'member-left' });
  }

  evict(members: Member[]): void {
    for (const member of members)
      this.#set({ ...member, status: 'evicted' }, { type: 'member-evicted' });
  }

  retag(members: Member[], version: string): void {
    for (const member of members)
      this.#set(
        { ...member, counter: 1, tags: { ...member.tags, version } },
        { type: 'member-updated', changed: ['tags'] },
      );
  }

  reconnect(members: Member[]): void {
    for (const member of members)
      this.#set({ ...member, status: 'alive' }, { type: 'member-rejoined', why: 'returned' });
  }

  status(viewer: 'agent' | 'guest' = 'agent', more: Partial<Facts> = {}) {
    const { failures, lives } = this.#history;
    const history =
      viewer === 'guest'
        ? { failures: new Map(), historyFrom: this.now }
        : {
            failures: failures.byMember,
            historyFrom: failures.completeFrom,
            lives,
            ownOutages: failures.ownOutages,
          };
    return summarize({
      now: this.now,
      recentMs: RECENT_MS,
      keepsLostGroups: true,
      isJoined: true,
      members: [...this.#members.values()],
      endedAt: (name) => this.#endedAt.get(name),
      instances: [],
      ...history,
      ...more,
    });
  }

  /** The verdict and the headline. */
  says(...args: Parameters<RecordedFleet['status']>): string {
    const status = this.status(...args);
    return `${status.verdict}: ${findings(status)[0].text}`;
  }

  #set(member: Member, event: { type: string } & Record<string, unknown>): Member {
    const before = this.#members.get(member.name);
    this.#counts.size += Number(member.status === 'alive') - Number(before?.status === 'alive');
    this.#members.set(member.name, member);
    this.#endedAt.set(member.name, this.now);
    this.#listeners.get(event.type)!({ ...event, member, before });
    return member;
  }
}
