import type { GossipDone, GossipWorld } from './gossip-program.ts';
import { kindOf } from './json-text.ts';
import type { OwnFile } from './own-file.ts';

/** What `converge` waits for: complete member lists, the file's `done`, or one write everywhere. */
export const GOALS = ['members', 'done', 'values'] as const;
export type Goal = (typeof GOALS)[number];

/** True for the goals that need no member list. */
export function isOwnGoal(goal: Goal | undefined): boolean {
  return goal === 'done' || goal === 'values';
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
