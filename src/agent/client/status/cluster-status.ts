import type { SkillTrouble, Unanswered } from '../calls/call-report.ts';

/** A summary of the cluster's health, as one agent sees it. Its size is bounded. */
export interface ClusterStatus {
  /**
   * - `ok`: nothing needs attention.
   * - `warning`: no member is running, members are suspect, unsound, missing, lost or keep failing,
   *   no seed answers, or a service is degraded or its calls wait too long.
   * - `failing`: members failed recently and are still dead, fewer are running than expected, a
   *   service is down or all its calls fail, or locks are blocked.
   * - `cut-off`: the agent itself may be cut off, so the rest may be wrong.
   * - `not-joined`: the agent isn't in a cluster.
   */
  readonly verdict: 'ok' | 'warning' | 'failing' | 'cut-off' | 'not-joined';
  /** How long an event counts as recent, in ms. */
  readonly recentMs: number;
  /** How far back the failure history goes, in ms. At most an hour. */
  readonly historyMs: number;
  /** All known members, including those that failed or left long ago. */
  readonly members: StatusCounts;
  /** Each minimum that the caller passed as `expect`, and how many live members count toward it. */
  readonly expected: readonly {
    /** Null if all members count. */
    readonly tag: { readonly key: string; readonly value: string } | null;
    readonly minimum: number;
    readonly running: number;
  }[];
  /** Members that failed recently and are still dead. */
  readonly failed: MemberGroup;
  /** Members that failed recently and are back, or were replaced. */
  readonly recovered: MemberGroup;
  /** Those of `stillDown` that were a third of their role, or most of the members with some tag. */
  readonly lost: MemberGroup;
  /** Number of members that failed earlier and weren't replaced, unless `expect` is met anyway. */
  readonly stillDown: number;
  /** Members that keep failing, and last did so recently. */
  readonly repeating: MemberGroup;
  /** The current names of all members in `repeating`. */
  readonly repeatingNames: readonly string[];
  /** Number of dead members with generated names that a new process has replaced. */
  readonly replaced: number;
  /** How often the agent itself lost contact with most members in the last hour. */
  readonly ownOutages: number;
  /** The agent's seeds, if it's alone and none has answered. Lists up to three. */
  readonly unreachableSeeds: { readonly count: number; readonly addresses: readonly string[] };
  /** Processes that are running, but aren't members. Lists up to three. */
  readonly missing: { readonly count: number; readonly addresses: readonly string[] };
  /** The seeds that must answer before the map can be read. */
  readonly mapAwaits: { readonly count: number; readonly addresses: readonly string[] };
  /** Why locks can't be granted; null if nothing blocks them. */
  readonly locksBlocked: string | null;
  /** Members that are currently suspect. */
  readonly suspect: MemberGroup;
  /** Live members that are degraded. */
  readonly unsound: MemberGroup;
  /** Members that recently left cleanly. */
  readonly left: MemberGroup;
  /** Live members that started recently, other than those that recovered. */
  readonly started: MemberGroup;
  /** Up to 20 members that failed at least three times in the last hour, most failures first. */
  readonly flapping: readonly FlappingMember[];
  /** Number of members left out of `flapping`. */
  readonly flappingOmitted: number;
  /** Up to 20 tags, most informative first. Nearly unique tags, such as IDs, are left out. */
  readonly tags: readonly TagCounts[];
  /** Number of tags left out of `tags`. */
  readonly tagsOmitted: number;
  /** Up to 1,000 services, least healthy first. */
  readonly services: readonly ServiceCounts[];
  /** Number of services left out of `services`. */
  readonly servicesOmitted: number;
  /** Members whose calls are unknown, by cause. Absent in a cluster without known skills. */
  readonly unanswered?: readonly Unanswered[];
}

/** Number of members in each status. */
export interface StatusCounts {
  readonly alive: number;
  readonly suspect: number;
  readonly dead: number;
  readonly left: number;
  readonly evicted: number;
}

/** A group of members affected in the same way, and what they have in common. */
export interface MemberGroup {
  readonly count: number;
  /** Up to three names, most recent first. */
  readonly names: readonly string[];
  /** Time since the group's first member was affected, in ms; null unless known for all. */
  readonly firstAgoMs: number | null;
  /** Time since the group's last member was affected, in ms; null unless known for all. */
  readonly lastAgoMs: number | null;
  /** Up to three tags that are overrepresented in the group, most significant first. */
  readonly common: readonly CommonTag[];
  /** Up to two other tags that select the same members as the first of `common`. */
  readonly equivalent?: readonly { readonly key: string; readonly value: string }[];
  /** Up to three IP addresses whose members are all in the group, and make up most of it. */
  readonly hosts?: readonly { readonly host: string; readonly count: number }[];
}

/** A tag that is overrepresented in a group of members. */
export interface CommonTag {
  readonly key: string;
  readonly value: string;
  /** Members of the group that have this tag. */
  readonly count: number;
  /** Total members with this tag: in the group, or running when the group failed. */
  readonly total: number;
}

/** A member that keeps failing. */
export interface FlappingMember {
  readonly name: string;
  /** Number of failures in the last hour. */
  readonly failures: number;
  /** Time since the last failure, in ms. */
  readonly lastAgoMs: number;
}

/** Member counts for each value of a tag. */
export interface TagCounts {
  readonly key: string;
  /**
   * Up to 50 values, most affected first. Omits values whose members have all left or been evicted.
   */
  readonly values: readonly (StatusCounts & { readonly value: string })[];
  /** Number of values left out of `values`. */
  readonly valuesOmitted: number;
}

/** Instance counts for a service. */
export interface ServiceCounts {
  readonly name: string;
  readonly healthy: number;
  /** Unhealthy instances on live members. */
  readonly unhealthy: number;
  /** Instances on dead members. */
  readonly lost: number;
  /** Instances on members that failed recently; a subset of `lost`. */
  readonly recentlyLost: number;
  /** What is wrong with the calls to this skill, if anything. */
  readonly troubles?: readonly SkillTrouble[];
}
