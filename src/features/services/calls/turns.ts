/** The messages with which a caller finds a free instance. ../README.md explains them. */
import { printable } from '../../../core/printable.ts';
import type { Tags } from '../../../membership/members/member-info.ts';
import { OWN_PREFIX } from '../../kit/payload.ts';

/** Name of the question. A member without a handler for it counts as free. */
export const TURN_QUESTION = `${OWN_PREFIX}turn`;
/** Name of the notification `[service, count]`, which returns reserved turns. */
export const UNUSED_TURNS = `${OWN_PREFIX}unused-turns`;

export type TurnQuestion = readonly [
  service: string,
  /** Number of turns. */
  wanted: number,
  /** How long the instance may hold the question. */
  patienceMs: number,
  /** The highest comes first. See `WaitingCalls.priorityOf`. */
  priorityMs: number,
  /** 1 if even a resting instance should take the call. */
  isForced: 0 | 1,
  /** Only from a leaving caller, which may also use a leaving instance with these tags. */
  where?: Tags,
];

/**
 * - A number: so many turns are reserved. 0 means busy.
 * - An `Obstacle`: it's busy, and more slots wouldn't help. Only after the question was held.
 * - `restMs`: its handler keeps failing, so it wants no calls for this long.
 * - `leaving`: its member is leaving, and may have a successor soon.
 * - `withdrawn`: it has just stopped serving.
 * - `unlimited`: it doesn't use `serve`, so it takes every call.
 */
export type TurnAnswer =
  | number
  | Obstacle
  | { readonly restMs: number }
  | 'leaving'
  | 'withdrawn'
  | 'unlimited';

/**
 * Why at least half of the slots are taken.
 *
 * - `hung`: their handlers are still running after their calls have timed out.
 * - `waitsFor`: their handlers are waiting for free instances, such as one of this service.
 */
export type Obstacle = 'hung' | { readonly waitsFor: string };

/** The answer comes from another member. */
export function obstacleIn(answer: unknown): Obstacle | undefined {
  const { waitsFor } = Object(answer) as Record<string, unknown>;
  if (typeof waitsFor === 'string') return { waitsFor: printable(waitsFor.slice(0, 128)) };
  return answer === 'hung' ? answer : undefined;
}

/** A frozen instance delays a call by at most this, plus the time allowed for its answer. */
export const PATIENCE_MS_MAX = 750;
