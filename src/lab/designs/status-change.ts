import type { Peer } from '../../core/index.ts';
import type { Member, ProbePath } from '../../membership/contract/events.ts';

/** A change in one node's view of a member's status. */
export interface StatusChange {
  readonly verdict: Verdict;
  readonly name: string;
  readonly start: number;
  readonly counter: number;
  /** Route to the instance. */
  readonly peer: Peer;
}

export type Verdict = 'alive' | 'suspect' | 'dead' | 'left';

/** Events that all designs have, with the status that each reports. */
const STATUS_OF_EVENT: Readonly<Record<string, Verdict | undefined>> = {
  'member-joined': 'alive',
  'member-rejoined': 'alive',
  'member-refuted': 'alive',
  'member-suspected': 'suspect',
  'member-failed': 'dead',
  'member-left': 'left',
  'member-evicted': 'left',
};

/** The fields of an event that experiments read. */
export interface DesignEvent {
  readonly type: string;
  readonly member?: Omit<StatusChange, 'verdict'> & Partial<Pick<Member, 'status' | 'quality'>>;
  /** True if the member was already suspect, and a further node suspects it. */
  readonly again?: boolean;
  /** The failed probe, if the design reports it and this node suspects the member itself. */
  readonly path?: ProbePath | undefined;
}

/** The status change that an event reports, if any. */
export function statusChangeOf(event: DesignEvent): StatusChange | undefined {
  const verdict = STATUS_OF_EVENT[event.type];
  if (verdict === undefined || event.member === undefined) return undefined;
  if (event.again === true) return undefined;
  const { name, start, counter, peer } = event.member;
  return { verdict, name, start, counter, peer };
}
