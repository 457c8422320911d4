/** Sequences of faults that random ones reach too rarely. */
import { POLL_MS } from '../../../features/locks/lists/polled-list.ts';
import { ABORT_MARGIN_MS } from '../../../features/locks/contract/limits.ts';
import { hasSeat } from '../../../features/locks/contract/voter-record.ts';
import { rejectedAfterReturn, rejectedFounder, rejectingFirewall } from './firewall-sequences.ts';
import type { DnsSource, TableSource } from './list-sources.ts';
import type { LockProcess, Machine, Release } from './lock-process.ts';
import { SINGLETON } from './lock-program.ts';
import type { LockWorld, SourceName } from './lock-world.ts';
import { runStorm } from './storm.ts';

export interface Sequence {
  readonly source: SourceName;
  readonly release?: Release;
  /** See `LockWorldOptions`. */
  readonly sharesIp?: boolean;
  /** Runs a world until the last fault has done its harm. */
  readonly run: (world: LockWorld) => void;
}

export const SEQUENCES = {
  'holder-cut-off': { source: 'dns', run: holderCutOff },
  'holder-of-referee': { source: 'none', release: 'referee', run: holderCutOff },
  'grow-then-cut': { source: 'dns', run: growThenCut },
  'unseen-handover': { source: 'dns', sharesIp: true, run: unseenHandover },
  'last-job': { source: 'dns', run: lastJob },
  'late-grant': { source: 'one-machine', run: (world) => lateGrant(world, 'old') },
  'late-reply': { source: 'one-machine', run: (world) => lateGrant(world, 'referee') },
  'last-term': { source: 'dns', run: lastTerm },
  'slow-grants': { source: 'one-machine', run: slowGrants },
  'slow-replies': { source: 'none', release: 'referee', run: slowGrants },
  'late-sync': { source: 'one-machine', run: lateSync },
  'late-refusal': { source: 'one-machine', run: lateRefusal },
  'quick-foundings': { source: 'one-machine', run: quickFoundings },
  'split-vote': { source: 'one-machine', run: splitVote },
  blackout: { source: 'one-machine', run: blackout },
  'half-added': { source: 'one-machine', run: halfAdded },
  'two-at-once': { source: 'one-machine', run: twoAtOnce },
  'leader-returns': { source: 'one-machine', run: leaderReturns },
  'two-fifths': { source: 'one-machine', run: twoFifths },
  'seeds-cut-off': { source: 'seeds', run: seedsCutOff },
  'rows-expire': { source: 'table', run: rowsExpire },
  'old-rows': { source: 'table', run: oldRows },
  'crash-loops': { source: 'dns', run: crashLoops },
  'moving-crash-loops': { source: 'dns', run: movingCrashLoops },
  'voters-slip-away': { source: 'dns', sharesIp: true, run: votersSlipAway },
  'founder-slips-away': { source: 'dns', sharesIp: true, run: founderSlipsAway },
  'rejecting-firewall': { source: 'table', sharesIp: true, run: rejectingFirewall },
  'rejected-founder': { source: 'seeds', run: rejectedFounder },
  'rejected-after-return': { source: 'seeds', run: rejectedAfterReturn },
  'equal-address': { source: 'table', run: equalAddress },
} as const satisfies Record<string, Sequence>;

/** The holder is cut off and stops at the last moment. Its clock may be slow. */
function holderCutOff(world: LockWorld): void {
  world.stopMs = ABORT_MARGIN_MS;
  world.startSome(3);
  world.runUntil(45_000);
  for (let i = 0; i < 4; i++) {
    world.placeHolder(false);
    if (world.holder !== undefined) world.network.isolate([world.holder.machine], 14_000);
    world.runFor(world.choices.between(16_000, 17_000));
  }
}

/** One process grows to five. It is cut off before its list shows the new ones. */
function growThenCut(world: LockWorld): void {
  const first = world.start();
  world.runUntil(40_000);
  world.startSome(4);
  world.runFor(world.choices.below(20_000));
  world.network.isolate([first.machine]);
  world.runFor(45_000);
}

/**
 * While one process is cut off, the others hand over to a process that its list does not show yet.
 * Then their addresses refuse, as they did once before.
 */
function unseenHandover(world: LockWorld): void {
  const { choices, network } = world;
  const old = world.startSome(2);
  const { machine } = world.start();
  for (const process of old) world.kill(process, 'refuses');
  world.runUntil(70_000);
  const again = old.map((process) => world.start(process.machine));
  world.runUntil(90_000);
  network.isolate([machine], 42_000);
  world.runUntil(130_000);
  network.cut([machine], [world.start().machine]);
  world.runUntil(132_000);
  for (const process of again) {
    world.terminate(process, 'refuses');
    if (choices.chance(0.3)) world.after(6000, () => world.start(process.machine));
  }
  world.runFor(40_000);
}

/** The majority dies behind a partition just after a job. The survivor's clock may be behind. */
function lastJob(world: LockWorld): void {
  const others = isolateSlowestClock(world);
  for (const process of others) world.kill(process, 'vanishes');
  world.runFor(5000);
}

/** The same just after an election and a grant. */
function lastTerm(world: LockWorld): void {
  const others = isolateSlowestClock(world);
  for (const process of others) world.pause(process, 3000);
  world.onMoment = () => {
    world.onMoment = undefined;
    world.after(5, () => others.forEach((process) => world.programOf(process).release(SINGLETON)));
    world.after(15, () => others.forEach((process) => world.kill(process, 'vanishes')));
  };
  world.runFor(8000);
}

/** Cuts one of three processes off for longer than a founding waits. Returns the others. */
function isolateSlowestClock(world: LockWorld): LockProcess[] {
  const [survivor, ...others] = world
    .startSome(3)
    .sort((a, b) => a.machine.skewMs - b.machine.skewMs);
  world.runUntil(45_000);
  world.network.isolate([survivor!.machine]);
  (world.source as DnsSource).lagsMs.set(survivor!, 0);
  world.runUntil(world.choices.between(85_000, 86_000));
  return others;
}

/** Grants take seconds to reach the holder. Then it is cut off. */
function slowGrants(world: LockWorld): void {
  world.startSome(4);
  world.runUntil(15_000);
  world.placeHolder(false);
  const { holder = world.live[0]! } = world;
  const byMs = world.choices.between(1500, 4000);
  world.slow(holder, byMs);
  world.runFor(2 * byMs);
  world.network.cutOneWay([holder.machine], world.machines);
  world.runFor(20_000);
  world.slow(holder, 0);
}

/** A sync that is older than the holder's call is the first that the next term gets from it. */
function lateSync(world: LockWorld): void {
  const leader = world.start();
  world.runUntil(100);
  const holder = world.startAs('old');
  world.runUntil(1000);
  world.slow(holder, 5000);
  world.runFor(700);
  world.slow(holder, 0);
  for (const process of [holder, leader]) {
    world.runFor(100);
    world.programOf(process).release(SINGLETON);
  }
  world.runFor(100);
  world.network.isolate([holder.machine]);
  world.pause(leader, 2500);
  world.runFor(10_000);
}

/** The only voter elects itself unheard, grants and dies, within a poll of the other process. */
function lateRefusal(world: LockWorld): void {
  const [first, second] = [world.start(), world.start()];
  const pauseMs = world.choices.between(3000, 4000);
  world.runUntil(1000);
  world.pause(first, pauseMs);
  world.network.isolate([first.machine], pauseMs + 1);
  world.runFor(pauseMs);
  world.programOf(first).touch('report', () => {});
  world.runFor(2);
  world.kill(first, 'refuses');
  world.programOf(second).touch('report', () => {});
  world.runFor(3000);
}

/** A leader hands over just after its founding. The next grants and dies, and a third founds. */
function quickFoundings(world: LockWorld): void {
  const first = world.start();
  const step = (): void => world.runFor(world.choices.between(5, 15));
  step();
  const second = world.start();
  step();
  world.terminate(first, 'refuses');
  step();
  world.programOf(second).release(SINGLETON);
  step();
  world.kill(second, 'refuses');
  step();
  world.start();
  world.runFor(3000);
}

/**
 * Two voters that do not reach each other ask a slow third one for its vote. Both ask in the same
 * term, because a clock that was ahead has raised the terms above the time.
 */
function splitVote(world: LockWorld): void {
  const { network } = world;
  world.stepClock(world.start(), 3_600_000, 20_000);
  const [slow, one, other] = world.startSome(3) as [LockProcess, LockProcess, LockProcess];
  world.runUntil(15_000);
  world.pause(world.live[0]!, 3000);
  world.runUntil(20_000);
  world.terminate(world.live[0]!, 'refuses');
  world.runUntil(25_000);
  network.cut([one.machine], [other.machine]);
  network.isolate([slow.machine], 3000);
  world.slow(slow, 150);
  for (const process of [one, other]) world.programOf(process).release(SINGLETON);
  world.runFor(20_000);
}

/** A grant of a leader that has died arrives after the next one has begun. */
function lateGrant(world: LockWorld, release: Release): void {
  const first = world.startAs(release);
  world.runUntil(1000);
  const later = [release, release === 'old' ? 'voters' : release] as const;
  for (const each of world.choices.pickSome(later, 2)) world.startAs(each);
  world.runUntil(5000);
  world.slow(first, world.choices.between(2500, 6000));
  world.programOf(first).release(SINGLETON);
  world.runFor(5);
  world.kill(first, 'refuses');
  world.slow(first, 0);
  world.runFor(10_000);
}

/** All links fail and return, those between voters last. Whoever founds is cut off at once. */
function blackout(world: LockWorld): void {
  for (let i = 0; i < 7; i++) world.after(i * 300, () => world.start());
  world.runUntil(15_000);
  const { record } = world.leader!.locks.node;
  const voters = world.live.flatMap(({ locks, machine }) =>
    hasSeat(record, locks.node.seat) ? machine : [],
  );
  world.network.cutOneWay(world.machines, world.machines, 15_000);
  world.network.cutOneWay(voters, voters, world.choices.between(15_000, 25_000));
  isolateFounder(world);
  world.runUntil(50_000);
}

/** A fourth voter is half added, and only a bystander learns it. That voter and the leader die. */
function halfAdded(world: LockWorld): void {
  const { network } = world;
  world.startSome(3);
  world.runUntil(15_000);
  const fourth = world.start();
  world.runUntil(20_000);
  const bystander = world.start();
  const connectOnly = ({ machine }: LockProcess, other: LockProcess): void => {
    const rest = network.without([machine, other.machine]);
    network.healAll();
    network.cut(rest, world.machines);
  };
  world.onMoment = (leader) => {
    world.onMoment = undefined;
    connectOnly(leader, fourth);
    world.after(5, () => {
      world.kill(leader, 'refuses');
      connectOnly(fourth, bystander);
    });
  };
  world.runUntil(40_000);
  world.kill(fourth, 'refuses');
  network.healAll();
  isolateFounder(world);
  world.runFor(20_000);
}

/** Two processes can become voters at once. Only they learn of the change. */
function twoAtOnce(world: LockWorld): void {
  world.startSome(3);
  world.runUntil(15_000);
  const added = world.startSome(2);
  world.onMoment = (leader) => {
    world.onMoment = undefined;
    world.network.isolate([leader, ...added].map(({ machine }) => machine));
  };
  world.runUntil(45_000);
}

/** A leader is cut off until the next one is elected. Then both reach only the third voter. */
function leaderReturns(world: LockWorld): void {
  const { network } = world;
  world.startSome(3);
  world.runUntil(15_000);
  const { machine } = world.leader!;
  network.isolate([machine]);
  world.onMoment = (next) => {
    world.onMoment = undefined;
    network.healAll();
    network.cut([machine], [next.machine]);
  };
  world.runFor(15_000);
}

/** Two leaders in a row each add a different fifth voter. Then one old voter changes sides. */
function twoFifths(world: LockWorld): void {
  const { network } = world;
  world.hasMembers = true; // A new leader then reaches all processes in its first round trip.
  const old = world.startSome(4);
  world.runUntil(15_000);
  const side = [world.leader ?? old[0]!, world.start()].map(({ machine }) => machine);
  world.runUntil(16_000);
  world.start();
  let changes = 0;
  world.onMoment = (leader) => {
    if (leader.locks.node.record.voters.length < 5 || ++changes > 2) return;
    const deserter = old.find((each) => each !== leader && !side.includes(each.machine))!;
    network.healAll();
    network.isolate(changes === 1 ? side : [...side, deserter.machine]);
  };
  world.runUntil(50_000);
}

/** All seeds are cut off from the other members, which are more. */
function seedsCutOff(world: LockWorld): void {
  const seeds = world.startSome(3);
  world.startSome(4);
  world.runUntil(30_000);
  for (const seed of seeds.slice(1)) world.terminate(seed, 'refuses');
  world.runFor(6000);
  for (const { machine } of seeds.slice(1)) world.start(machine);
  world.runFor(world.choices.below(12_000));
  world.network.isolate(seeds.map(({ machine }) => machine));
  world.runFor(30_000);
}

/** Most voters reach neither the table nor the others. Then they reach the table again. */
function rowsExpire(world: LockWorld): void {
  const { choices } = world;
  const table = world.source as TableSource;
  table.expiryMs = choices.pick([10_000, 15_000]);
  const processes = world.startSome(choices.pick([3, 4, 5]));
  world.runUntil(25_000);
  const hidden = choices.pickSome(processes, processes.length - 1).map(({ machine }) => machine);
  table.replyMsMax = choices.pick([2, 20_000]);
  world.runFor(POLL_MS);
  table.replyMsMax = 2;
  world.network.isolate(hidden);
  table.outages.add(hidden);
  world.runFor(table.expiryMs + choices.below(10_000));
  table.outages.clear();
  world.runFor(20_000);
}

/** One process grows to five while it cannot read the table. Then it is cut off. */
function oldRows(world: LockWorld): void {
  const table = world.source as TableSource;
  const { outages } = table;
  table.expiryMs = 60_000;
  const { machine } = world.start();
  world.runUntil(15_000);
  outages.add([machine]);
  world.startSome(4);
  world.runFor(world.choices.between(10_000, 14_000));
  world.network.isolate([machine]);
  world.runFor(20_000);
  outages.clear();
}

/** A storm in which some machines restart their processes more often than a founding waits. */
function crashLoops(world: LockWorld): void {
  const { choices } = world;
  let isOver = false;
  const loop = (machine: Machine, lifeMs: number): void => {
    if (isOver) return;
    const process = machine.process ?? world.start(machine);
    world.after(choices.between(lifeMs / 2, lifeMs), () => {
      if (choices.chance(0.3)) world.terminate(process, 'refuses');
      else world.kill(process, 'refuses');
      world.after(choices.pick([10, 1000, 6000]), () => loop(machine, lifeMs));
    });
  };
  for (const { machine } of world.startSome(choices.between(1, 3))) {
    loop(machine, choices.pick([2000, 14_000, 34_000]));
  }
  runStorm(world);
  isOver = true;
}

/** Processes restart at ever new addresses. At some time, the leader is cut off. */
function movingCrashLoops(world: LockWorld): void {
  const { choices } = world;
  world.startSome(choices.between(1, 3));
  world.runUntil(45_000);
  const stops = Array.from({ length: choices.between(1, 3) }, () =>
    crashAtNewAddresses(world, choices.between(3000, 20_000), choices.pick([10, 500, 3000])),
  );
  world.runFor(choices.below(40_000));
  if (world.leader !== undefined) world.network.isolate([world.leader.machine]);
  world.runFor(45_000);
  for (const stop of stops) stop();
}

/** Starts a crash loop. Returns a function that ends its restarts. */
export function crashAtNewAddresses(world: LockWorld, lifeMs: number, downMs: number): () => void {
  let isOver = false;
  const loop = (): void => {
    if (isOver) return;
    const process = world.start();
    world.after(lifeMs, () => world.kill(process, 'vanishes'));
    world.after(lifeMs + downMs, loop);
  };
  loop();
  return () => void (isOver = true);
}

/** Voters that cannot elect answer a process for long. Between two of its polls they hand over. */
function votersSlipAway(world: LockWorld): void {
  const { network } = world;
  world.hasMembers = true;
  world.startSome(2);
  world.runUntil(35_000);
  world.start();
  const machines = world.live.map(({ machine }) => machine);
  world.runUntil(70_000);
  const watcher = world.start();
  (world.source as DnsSource).lagsMs.set(watcher, 30_000);
  // It polls more often than the third voter has, so it will be a candidate.
  network.isolate([watcher.machine], 4000);
  world.runFor(5000);
  network.cutOneWay(machines, machines, 20_000);
  world.runFor(19_000);
  network.cut([watcher.machine], [world.start().machine]);
  world.runFor(1000);
  network.isolate([watcher.machine], world.choices.between(300, 900));
  world.onMoment = () => {
    world.onMoment = undefined;
    for (const { process } of machines) world.after(5, () => world.terminate(process!, 'refuses'));
  };
  world.runFor(25_000);
}

/** A process whose list lacks a newer one founds and hands over, between two polls of that one. */
function founderSlipsAway(world: LockWorld): void {
  const { network } = world;
  const { lagsMs } = world.source as DnsSource;
  const founder = world.start();
  lagsMs.set(founder, 30_000);
  world.runUntil(world.choices.between(4000, 10_000));
  const watcher = world.start();
  lagsMs.set(watcher, 0);
  world.simulation.runUntil(() => founder.locks.isLeader, 40_000);
  network.isolate([watcher.machine], 100);
  lagsMs.set(watcher, 15_000);
  network.cut([watcher.machine], [world.start().machine]);
  world.runFor(20);
  world.terminate(founder, 'refuses');
  world.runUntil(50_000);
}

/** A process that nobody reaches leads. Others start, one of them with the same address. */
function equalAddress(world: LockWorld): void {
  const table = world.source as TableSource;
  const { machine } = world.start();
  world.network.isolate([machine]);
  world.runUntil(world.choices.below(20_000));
  table.twins = [world.startSome(world.choices.between(1, 3))[0]!.machine, machine];
  world.runFor(40_000);
  table.twins = [];
}

function isolateFounder(world: LockWorld): void {
  world.onMoment = ({ machine }, moment) => {
    if (moment === 'founded') world.network.isolate([machine]);
  };
}
