/**
 * How a caller finds a free instance, without any gossip about load.
 *
 * 1. The caller asks instances for a *turn*, one after another and without the payload.
 * 2. An instance with a free slot reserves it and says yes. A busy one holds the question for a
 *    part of the time that the call has waited, and gives its next free slot to the oldest call.
 * 3. The caller gives the turn to its oldest waiting call, which is then an ordinary `send`. It
 *    returns the turns that it doesn't need.
 *
 * This is late binding as in Sparrow (Ousterhout et al., 2013), except that a call doesn't stay in
 * the queue of a few instances, which is what causes the long waits there.
 *
 * | file                | side     | job                                          |
 * | ------------------- | -------- | -------------------------------------------- |
 * | `callers.ts`        | caller   | one call, from its wait to its result        |
 * | `call-queue.ts`     | caller   | the waiting calls, and their questions       |
 * | `supply.ts`         | caller   | the instances, and the wait if there is none |
 * | `instance-order.ts` | caller   | which instance to ask next                   |
 * | `servers.ts`        | instance | the served names, and the questions for them |
 * | `slots.ts`          | instance | the concurrency limit and the reservations   |
 * | `breaker.ts`        | instance | the rest after repeated failures             |
 */
import type { Tags } from '../../../../membership/members/member-info.ts';
import { OWN_PREFIX } from '../../../kit/payload.ts';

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
  /** How long the call has waited, which is its priority. */
  ageMs: number,
  /** 1 if even a resting instance should take the call. */
  isForced: 0 | 1,
  /** Only from a draining caller, which may also use a draining instance with these tags. */
  where?: Tags,
];

/**
 * - A number: so many turns are reserved. 0 means busy.
 * - `restMs`: its handler keeps failing, so it wants no calls for this long.
 * - `leaving`: its member is leaving, and may have a successor soon.
 * - `withdrawn`: it has just stopped serving.
 * - `unlimited`: it doesn't use `serve`, so it takes every call.
 */
export type TurnAnswer =
  | number
  | { readonly restMs: number }
  | 'leaving'
  | 'withdrawn'
  | 'unlimited';

/** A frozen instance delays a call by at most this, plus the time allowed for its answer. */
export const PATIENCE_MS_MAX = 750;
