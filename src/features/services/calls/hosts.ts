/** What the scheduler needs from its node. `../api` implements it with promises and real timers. */
import type { Tags } from '../../../membership/members/member-info.ts';
import type { ServiceInstance } from '../instance.ts';
import type { TurnAnswer, TurnQuestion } from './turns.ts';

export interface Host {
  now(): number;
  /** Calls `callback` after a delay. Returns a function that cancels this. */
  after(delayMs: number, callback: () => void): () => void;
  /** Shows each text once. */
  warn(text: string): void;
}

export interface CallerHost extends Host {
  /** True from the call of `leave()`. */
  readonly isLeaving: boolean;
  /** Returns the same list until it changes. */
  instancesOf(service: string): readonly ServiceInstance[];
  /** Calls `listener` when that list changes. Returns a function that ends this. */
  follow(service: string, listener: () => void): () => void;
  formerOffers(service: string, where: Tags): readonly FormerOffer[];
  /** The member has said that it no longer offers the service, and isn't leaving. */
  forgetOffer(service: string, member: string): void;
  /** False for a suspect. */
  isAlive(member: string): boolean;
  /** Calls `end` later, with undefined if there is no answer. */
  ask(member: string, question: TurnQuestion, end: (answer: TurnAnswer | undefined) => void): void;
  returnTurns(member: string, service: string, count: number): void;
  /** Calls `run` after the current batch of calls and answers. */
  defer(run: () => void): void;
}

export interface FormerOffer {
  readonly member: string;
  /** True if its member has just left or failed. It may have restarted since. */
  readonly isGone: boolean;
  readonly isLive: boolean;
}
