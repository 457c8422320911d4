/**
 * Links that come and go one by one, also at each election and change of voters. The list is
 * complete and needs no wait, so that a minute has many leaders.
 */
import type { FolderSource } from './list-sources.ts';
import type { LockWorld } from './lock-world.ts';

/** Seven machines are enough for two majorities of five voters. */
export const LINKED_MACHINES = 7;

export function flipLinks(world: LockWorld): void {
  const { choices } = world;
  const downShare = choices.pick([0.15, 0.3, 0.5]);
  const churn = choices.pick([0, 0.1, 0.4]);
  const spite = choices.pick([0.3, 0.7]);
  const every = (meanMs: number, run: () => void): void => {
    const delayMs = choices.below(2 * meanMs);
    if (world.elapsedMs + delayMs >= END_MS) return;
    world.after(delayMs, () => {
      run();
      every(meanMs, run);
    });
  };
  world.isBusy = true;
  if (choices.chance(0.5)) (world.source as FolderSource).staysMs = END_MS;
  world.onMoment = () => {
    if (!choices.chance(spite)) return;
    redrawLinks(world, downShare);
    if (choices.chance(churn)) world.after(choices.below(3), () => changeProcesses(world));
  };
  every(choices.pick([1500, 4000]), () => redrawLinks(world, downShare));
  if (churn > 0) every(600 / churn, () => changeProcesses(world));
  for (let i = choices.pick([3, 4, 5, 7]); i > 0; i--) {
    world.after(choices.below(5), () => startIfFree(world));
  }
  world.runUntil(END_MS);
  world.simulation.apply({ type: 'reordering', fraction: 0, byMs: 1 });
}

function redrawLinks(world: LockWorld, downShare: number): void {
  const { choices, machines, network } = world;
  const style = choices.pick(['whole', 'links', 'links', 'sides', 'sides']);
  network.healAll();
  if (style === 'sides') network.isolate(machines.filter(() => choices.chance(0.5)));
  for (const machine of style === 'links' ? machines : []) {
    const unreached = network.without([machine]).filter(() => choices.chance(downShare));
    if (unreached.length > 0) network.cutOneWay([machine], unreached);
  }
  const byMs = choices.pick([0, 0, 0, 30, 600, 3000]);
  if (byMs > 0) world.log?.(`some packets are delayed by up to ${byMs} ms`);
  world.simulation.apply({ type: 'reordering', fraction: byMs > 0 ? 0.3 : 0, byMs: byMs || 1 });
}

function changeProcesses(world: LockWorld): void {
  const { choices, live, leader } = world;
  if (live.length === 0 || choices.chance(3 / 7)) return startIfFree(world);
  const process = choices.chance(0.4) && leader !== undefined ? leader : choices.pick(live);
  const stop = choices.pick(['kill', 'terminate'] as const);
  const change = choices.pick(['stop', 'stop', 'pause', 'replace']);
  if (change === 'stop') return world[stop](process, 'refuses');
  if (change === 'pause') return world.pause(process, choices.below(6000));
  for (const each of live) if (choices.chance(0.6)) world[stop](each, 'refuses');
  startIfFree(world);
  startIfFree(world);
}

function startIfFree(world: LockWorld): void {
  const free = world.machines.filter(({ process }) => process === undefined);
  if (free.length > 0) world.start(world.choices.pick(free));
}

const END_MS = 50_000;
