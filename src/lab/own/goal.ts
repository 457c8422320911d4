import type { GossipDone, GossipWorld } from './gossip-program.ts';
import { kindOf } from './json-text.ts';
import type { OwnFile } from './own-file.ts';

/** The goals that need no member list: the file's `done`, or one write everywhere. */
export const OWN_GOALS = ['done', 'values'] as const;
export type OwnGoal = (typeof OWN_GOALS)[number];

/** What `converge` waits for. `members` means complete member lists. */
export const GOALS = ['members', ...OWN_GOALS] as const;
export type Goal = (typeof GOALS)[number];

export function isOwnGoal(goal: Goal | undefined): boolean {
  return OWN_GOALS.some((own) => own === goal);
}

const WORLD_FIELDS: readonly (keyof GossipWorld)[] = [
  'states',
  'round',
  'now',
  'writes',
  'isFinal',
];

/** Interrupts `done` when it first reads the world, so that it can't remember anything. */
export function readsWorld(file: OwnFile): boolean {
  const done = file.done as GossipDone;
  if (kindOf(done) === 'AsyncFunction') return false;
  let hasRead = false;
  const get = (): never => {
    hasRead = true;
    throw new Error('this call only finds out whether done() reads the world');
  };
  const world = Object.defineProperties(
    {},
    Object.fromEntries(WORLD_FIELDS.map((name) => [name, { get }])),
  );
  try {
    file.guard({ name: 'done()', now: 0, round: 0 }, () => done(world as GossipWorld));
  } catch {
    // A helper may throw too, because it expects other arguments.
  }
  return hasRead;
}
