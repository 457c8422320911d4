/** Storms in which deploys turn a referee on, and sometimes off again. */
import type { Release } from './lock-process.ts';
import type { LockWorld } from './lock-world.ts';
import { runStorm, stormMs } from './storm.ts';

/** Each deploy replaces the processes one by one. Those that crash return with the new release. */
export function runUpgrades(world: LockWorld): void {
  const { choices } = world;
  const paths: readonly (readonly Release[])[] = world.hasOldRelease ? OLD_PATHS : PATHS;
  const [first, ...later] = choices.pick(paths);
  const stepMs = stormMs(world) / (later.length + 1.5);
  world.release = first!;
  for (const [i, release] of later.entries()) {
    world.after(Math.floor((i + 0.5) * stepMs) + choices.below(stepMs / 2), () => {
      const gapMs = choices.pick([20, 1000, stepMs / 2 / (world.live.length + 1)]);
      world.log?.(`the "${release}" release starts rolling out`);
      world.release = release;
      for (const [place, process] of world.live.entries()) {
        world.after(place * gapMs, () => world.live.length < PROCESSES_MAX && world.start());
        world.after(place * gapMs + choices.below(gapMs), () =>
          world.terminate(process, 'vanishes'),
        );
      }
    });
  }
  runStorm(world, 'some');
  world.runUntil(stormMs(world));
}

const PATHS = [
  ['voters', 'referee'],
  ['voters', 'referee'],
  ['voters', 'referee', 'voters'],
  ['referee', 'voters', 'referee'],
] as const;
const OLD_PATHS = [
  ['old', 'voters'],
  ['old', 'referee'],
  ['old', 'voters', 'referee'],
  ['old', 'voters', 'old'],
  ['old', 'referee', 'old', 'referee'],
] as const;
const PROCESSES_MAX = 24;
