import { expect, test } from 'vitest';
import { scriptedDesign, type ScriptedHost } from '../../../test/sim/scripted-design.ts';
import { invariantBroken, type MemberView, type Status } from '../../core/index.ts';
import { RunError } from '../run-error.ts';
import { Simulation } from '../simulation.ts';
import { Accuracy } from './accuracy.ts';
import { Bounded } from './bounded.ts';
import type { Checker, Violation } from './checker.ts';
import { Completeness } from './completeness.ts';
import { Departure } from './departure.ts';
import { Invariants } from './invariants.ts';
import { Convergence } from './convergence.ts';
import { NoGhosts } from './no-ghosts.ts';
import { NoResurrection } from './no-resurrection.ts';
import { NoStuckSuspicion } from './no-stuck-suspicion.ts';
import { OneLife } from './one-life.ts';

/** Three nodes with member lists that the test writes. */
function trio(checker: Checker) {
  const simulation = new Simulation({
    design: scriptedDesign,
    seed: 1,
    network: { latency: { type: 'constant', ms: 10 } },
  });
  const [a, b, c] = ['a', 'b', 'c'].map((name) => simulation.add(name, {}));
  simulation.watch(checker, { everyMs: 100, collect: true });
  simulation.run(1);
  return { simulation, a: a!, b: b!, c: c! };
}

/** Makes the node `liar` list `about` with this status, in its current instance. */
function claim(
  liar: ScriptedHost,
  about: ScriptedHost,
  status: Status,
  counter = 0,
  start = 1,
): void {
  const { name, self } = about;
  const member: MemberView = { name, peer: self, start, counter, status };
  liar.protocol.view = [...liar.protocol.view.filter((other) => other.name !== name), member];
}

function told({ violations }: { readonly violations: readonly Violation[] }): string[] {
  return violations.map(({ node, atMs, text }) => `${node} ${atMs}: ${text}`);
}

test('completeness: a node that still lists a crashed member after the bound is reported', () => {
  const { simulation, a, b, c } = trio(new Completeness({ boundMs: 1_000 }));
  for (const liar of [a, c]) claim(liar, b, 'suspect');
  simulation.schedule(500, { type: 'crash', node: 'b' });
  simulation.schedule(1_200, { type: 'starve', node: 'c' });
  simulation.run(1_450);
  expect(simulation.violations).toEqual([]);
  simulation.run(500);
  expect(simulation.violations).toEqual([
    {
      checker: 'completeness',
      node: 'a',
      atMs: 1_500,
      text: 'b is listed as suspect, but it stopped at 500 ms',
    },
  ]);
});

test('completeness: members that are listed as dead, not listed, or restarted are allowed', () => {
  const { simulation, a, b, c } = trio(new Completeness({ boundMs: 1_000 }));
  claim(a, b, 'dead');
  claim(a, c, 'alive');
  for (const node of ['b', 'c']) simulation.schedule(500, { type: 'crash', node });
  simulation.schedule(1_000, { type: 'restart', node: 'c' });
  simulation.run(10_000);
  expect(simulation.violations).toEqual([]);
});

test('accuracy: a node that lists a healthy member as dead is reported', () => {
  const { simulation, a, b } = trio(new Accuracy({ graceMs: 1_000 }));
  claim(a, b, 'dead');
  simulation.run(2_000);
  expect(told(simulation)).toEqual(['a 1000: b is listed as dead, but it is healthy']);
});

test('accuracy: after a fault both nodes have time to recover', () => {
  const faults = ['pause', 'starve', 'crash', 'tcp-port', 'partition', 'loss', 'slow'] as const;
  const more = { is: 'drops', loss: 1, byMs: 9 };
  for (const type of faults) {
    for (const node of ['a', 'b']) {
      const { simulation, a, b } = trio(new Accuracy({ graceMs: 1_000 }));
      simulation.schedule(600, { type, node, groups: [[node]], ...more } as never);
      simulation.at(650, () => claim(a, b, 'dead'));
      simulation.run(4_000);
      expect(simulation.violations).toEqual([]);
      if (type === 'pause') {
        simulation.apply({ type: 'resume', node });
        simulation.run(950);
        expect(simulation.violations).toEqual([]);
        simulation.run(150);
        expect(simulation.violations).toHaveLength(1);
      }
    }
  }
});

test('accuracy: an earlier instance may be listed as dead for a while', () => {
  const { simulation, a, b } = trio(new Accuracy({ graceMs: 1_000 }));
  claim(a, b, 'dead');
  simulation.apply({ type: 'restart', node: 'b' });
  simulation.run(5_000);
  claim(b, b, 'alive');
  simulation.run(900);
  expect(simulation.violations).toEqual([]);
  simulation.run(300);
  expect(told(simulation)).toEqual(['a 6100: b is listed as dead, but it is healthy']);
});

test('no resurrection: a member returns only with a newer generation or incarnation', () => {
  const { simulation, a, b, c } = trio(new NoResurrection());
  const say = (status: Status, counter: number, start: number): string[] => {
    const before = simulation.violations.length;
    claim(a, b, status, counter, start);
    simulation.run(100);
    return simulation.violations.slice(before).map(({ text }) => text);
  };
  claim(c, b, 'alive', 0, 1);
  expect(say('alive', 5, 10)).toEqual([]);
  expect(say('dead', 5, 10)).toEqual([]);
  expect(say('alive', 6, 10)).toEqual([]);
  expect(say('left', 6, 10)).toEqual([]);
  expect(say('suspect', 6, 10)).toEqual([
    'b went from left back to suspect (generation 10, incarnation 6)',
  ]);
  expect(say('alive', 9, 9)).toEqual([
    'b went from left back to alive (generation 9, incarnation 9)',
  ]);
  expect(say('alive', 0, 11)).toEqual([]);
  simulation.apply({ type: 'restart', node: 'a' });
  expect(say('alive', 0, 1)).toEqual([]);
});

test('no resurrection: a node that rejoined between two checks has dropped its tombstones', () => {
  const { simulation, a, b } = trio(new NoResurrection());
  for (const forgettings of [1, 1]) {
    claim(a, b, 'dead', 0, 1);
    simulation.run(100);
    a.protocol.forgettings = forgettings;
    claim(a, b, 'suspect', 0, 1);
    simulation.run(100);
  }
  expect(told(simulation)).toEqual([
    'a 400: b went from dead back to suspect (generation 1, incarnation 0)',
  ]);
});

test('no resurrection: a running instance is newer than a dead one of the same generation', () => {
  const { simulation, a, b } = trio(new NoResurrection());
  claim(a, b, 'dead');
  const [past] = a.protocol.view;
  simulation.run(100);
  simulation.apply({ type: 'restart', node: 'b' });
  claim(a, b, 'alive');
  simulation.run(100);
  expect(simulation.violations).toEqual([]);
  a.protocol.view = [{ ...past!, status: 'alive' }];
  simulation.run(100);
  expect(simulation.violations).toHaveLength(1);
});

test('no resurrection: a member that returned rightly may end while it is listed as alive', () => {
  const { simulation, a, b } = trio(new NoResurrection());
  claim(a, b, 'dead');
  simulation.run(100);
  a.protocol.view = [];
  simulation.run(100);
  claim(a, b, 'alive');
  simulation.run(100);
  simulation.apply({ type: 'crash', node: 'b' });
  simulation.run(100);
  expect(simulation.violations).toEqual([]);
});

test('no resurrection: after the tombstone is dropped, only running members return', () => {
  const { simulation, a, b } = trio(new NoResurrection());
  claim(a, b, 'dead', 0, 1);
  simulation.run(100);
  a.protocol.view = [];
  simulation.run(100);
  claim(a, b, 'alive', 0, 1);
  simulation.run(100);
  expect(simulation.violations).toEqual([]);
  claim(a, b, 'dead', 0, 1);
  simulation.run(100);
  a.protocol.view = [];
  simulation.apply({ type: 'crash', node: 'b' });
  simulation.run(16_000); // Until then, other nodes may not know of the crash.
  claim(a, b, 'alive', 0, 1);
  simulation.run(100);
  expect(simulation.violations).toHaveLength(1);
});

test('departure: a member that left, but is dead in all lists, is reported', () => {
  const { simulation, a, b, c } = trio(new Departure({ boundMs: 1_000 }));
  simulation.run(2_000);
  for (const host of [a, c]) claim(host, b, 'dead');
  claim(c, b, 'left');
  b.call((_, env) => env.stop('left'));
  simulation.run(3_000);
  expect(simulation.violations).toEqual([]);
  claim(c, b, 'dead');
  simulation.run(1_000);
  expect(told(simulation)[0]).toMatch(/^a \d+: b is listed as dead, but it left$/);
});

test('invariants: a broken invariant is reported', () => {
  const { simulation, a } = trio(new Completeness({ boundMs: 1 }));
  simulation.watch(new Invariants(simulation.marks), { everyMs: 100, collect: true });
  simulation.run(500);
  expect(simulation.violations).toEqual([]);
  a.call(() => invariantBroken('the impossible'));
  simulation.run(200);
  expect(simulation.violations).toMatchObject([{ node: '', text: 'the impossible' }]);
});

test('convergence: different member lists are reported after the bound without faults', () => {
  const { simulation, a, b, c } = trio(new Convergence({ boundMs: 1_000 }));
  for (const host of [a, b]) host.protocol.sum = 7;
  simulation.schedule(500, { type: 'partition', groups: [['c']] });
  simulation.schedule(3_000, { type: 'heal' });
  simulation.run(3_950);
  expect(simulation.violations).toEqual([]);
  simulation.run(200);
  expect(told(simulation)).toEqual(['c 4000: its member list differs from that of a']);
  c.protocol.sum = 7;
  simulation.run(5_000);
  expect(simulation.violations).toHaveLength(1);
});

test('convergence: differences shorter than the bound are allowed', () => {
  const { simulation, a } = trio(new Convergence({ boundMs: 1_000 }));
  for (let i = 0; i < 5; i++) {
    a.protocol.sum = 1;
    simulation.run(900);
    a.protocol.sum = 0;
    simulation.run(200);
  }
  expect(simulation.violations).toEqual([]);
  a.protocol.sum = 1;
  simulation.run(1_300);
  expect(new Set(simulation.violations.map(({ node }) => node))).toEqual(new Set(['b', 'c']));
});

test('convergence: different clusters need not agree', () => {
  const { simulation, a, b, c } = trio(new Convergence({ boundMs: 1_000 }));
  const stranger = simulation.add('stranger', {}, { cluster: 'another' });
  for (const host of [a, b, c]) host.protocol.sum = 7;
  stranger.protocol.sum = 8;
  simulation.run(5_000);
  expect(simulation.violations).toEqual([]);
});

test('convergence: different member lists with equal checksums are reported', () => {
  const { simulation, a, b, c } = trio(new Convergence({ boundMs: 1_000, counters: true }));
  for (const host of [a, b, c]) claim(host, b, 'alive', 3);
  simulation.run(2_000);
  expect(simulation.violations).toEqual([]);
  claim(c, b, 'suspect', 3);
  claim(c, a, 'dead');
  simulation.run(2_000);
  expect(simulation.violations).toEqual([]);
  claim(c, b, 'alive', 4);
  simulation.run(1_050);
  expect(told(simulation).map((text) => text.slice(-35))).toEqual([
    'c 5000: its member list differs from that of a'.slice(-35),
  ]);
});

test('nothing is reported while the network is worse than its model, nor right after', () => {
  const storms = [
    [
      { type: 'loss', loss: 0.1 },
      { type: 'loss', loss: 0 },
    ],
    [
      { type: 'reordering', fraction: 0.1, byMs: 300 },
      { type: 'reordering', fraction: 0, byMs: 0 },
    ],
    [
      { type: 'bandwidth', bitsPerSecond: 1_000 },
      { type: 'bandwidth', bitsPerSecond: 0 },
    ],
    [
      { type: 'latency', latency: { type: 'constant', ms: 300 } },
      { type: 'latency', latency: { type: 'constant', ms: 10 } },
    ],
    [{ type: 'one-way-cut', from: ['a'], to: ['c'] }, { type: 'heal' }],
    [{ type: 'pair-cut', pairs: [['a', 'c']] }, { type: 'heal' }],
    [
      { type: 'drift', node: 'a', rate: 1.02 },
      { type: 'drift', node: 'a', rate: 1 },
    ],
  ] as const;
  for (const [begin, end] of storms) {
    const { simulation, a, b } = trio(new Accuracy({ graceMs: 1_000 }));
    claim(a, b, 'dead');
    simulation.apply(begin);
    simulation.run(3_000);
    expect(simulation.violations).toEqual([]);
    simulation.apply(end);
    simulation.run(900);
    expect(simulation.violations).toEqual([]);
    simulation.run(200);
    expect(simulation.violations).toHaveLength(1);
  }
});

test('duplicated packets and small clock errors do not suspend the checks', () => {
  const { simulation, a, b } = trio(new Accuracy({ graceMs: 1_000 }));
  claim(a, b, 'dead');
  simulation.apply({ type: 'duplication', fraction: 0.5, node: 'b' });
  simulation.apply({ type: 'drift', node: 'b', rate: 1.001 });
  simulation.run(1_200);
  expect(simulation.violations).toHaveLength(1);
});

test('bounded: too many items or timers are reported', () => {
  const { simulation, a, b, c } = trio(new Bounded({ timersMax: 3 }));
  const hold = (host: ScriptedHost, count: number): void => {
    host.protocol.held = [{ what: 'wishes', count, countMax: 3 }];
  };
  const wait = (host: ScriptedHost, ms: number): void => host.call((_, env) => env.after(ms, 1));
  for (const host of [a, b, c]) hold(host, 3);
  for (const ms of [10_000, 20_000, 30_000]) for (const host of [a, b, c]) wait(host, ms);
  for (const ms of [1, 2, 3]) wait(c, ms);
  simulation.run(1_000);
  expect(simulation.violations).toEqual([]);
  hold(a, 4);
  wait(b, 40_000);
  simulation.run(100);
  expect(simulation.violations.map(({ node, text }) => `${node}: ${text}`)).toEqual([
    'a: it holds more than 3 wishes',
    'b: more than 3 timers are pending',
  ]);
});

test('bounded: timers of earlier instances do not count', () => {
  const { simulation, a } = trio(new Bounded({ timersMax: 3 }));
  for (let life = 0; life < 5; life++) {
    for (let i = 0; i < 3; i++) a.call((_, env) => env.after(60_000, 1));
    simulation.run(200);
    simulation.apply({ type: 'restart', node: 'a' });
  }
  expect(simulation.violations).toEqual([]);
});

test('no ghosts: a member that never ran, or not in this instance or cluster, is reported', () => {
  const { simulation, a, b, c } = trio(new NoGhosts());
  const stranger = simulation.add('stranger', {}, { cluster: 'another' });
  simulation.run(1);
  claim(a, b, 'alive');
  const { self: former } = c;
  simulation.apply({ type: 'restart', node: 'c' });
  a.protocol.view = [...a.protocol.view, { ...a.protocol.view[0]!, name: 'c', peer: former }];
  simulation.run(200);
  expect(simulation.violations).toEqual([]);
  const nobody = { ...a.protocol.view[0]!, name: 'nobody', status: 'dead' } as const;
  b.protocol.view = [nobody];
  claim(c, stranger, 'alive');
  a.protocol.view = [{ ...a.protocol.view[0]!, peer: former }];
  simulation.run(100);
  expect(simulation.violations.map(({ node, text }) => `${node}: ${text}`)).toEqual([
    'a: b is listed as alive, but this instance never ran',
    'b: nobody never ran in simulated',
    'c: stranger never ran in simulated',
  ]);
});

test('no ghosts: with a bound, a false member may be live for a while and dead afterwards', () => {
  const { simulation, a, b, c } = trio(new NoGhosts({ boundMs: 1_000 }));
  claim(a, b, 'alive');
  const [told] = a.protocol.view;
  a.protocol.view = [{ ...told!, name: 'nobody' }];
  b.protocol.view = [{ ...told!, name: 'nobody', status: 'left' }];
  c.protocol.view = [{ ...told!, name: 'c', status: 'suspect' }];
  simulation.run(1_000);
  expect(simulation.violations).toEqual([]);
  c.protocol.view = [{ ...told!, name: 'c', status: 'left' }];
  simulation.run(1_000);
  c.protocol.view = [{ ...told!, name: 'c' }];
  simulation.run(900);
  expect(simulation.violations.map(({ node, text }) => `${node}: ${text}`)).toEqual([
    'a: nobody never ran in simulated',
  ]);
});

test('one life: two live entries, an ended instance or an old address are reported', () => {
  const { simulation, a, b, c } = trio(new OneLife({ boundMs: 1_000 }));
  for (const about of [a, b, c]) claim(a, about, 'alive');
  const { self: former } = c;
  simulation.run(2_000);
  expect(simulation.violations).toEqual([]);
  simulation.apply({ type: 'restart', node: 'c' });
  simulation.run(900);
  expect(simulation.violations).toEqual([]);
  simulation.run(200);
  expect(told(simulation)).toEqual([
    'a 3100: c is listed as alive, but that instance (generation 1) has stopped',
  ]);
  claim(a, c, 'alive');
  const twin = { ...a.protocol.view.find(({ name }) => name === 'c')!, peer: former };
  a.protocol.view = [...a.protocol.view, { ...twin, status: 'dead' }];
  simulation.run(500);
  expect(simulation.violations).toHaveLength(1);
  a.protocol.view = [...a.protocol.view, { ...twin, peer: c.self }];
  simulation.run(100);
  expect(told(simulation).at(-1)).toBe('a 3700: c has two live entries');
  a.protocol.view = [];
  claim(b, c, 'suspect');
  simulation.apply({ type: 'move', node: 'c', address: '10.1.1.1:7946' });
  simulation.run(1_500);
  expect(told(simulation).at(-1)).toMatch(
    /^b .*c is listed as suspect, but that instance \(generation/,
  );
});

test('no stuck suspicion: a suspicion that neither ends nor is renewed is reported', () => {
  const { simulation, a, b, c } = trio(new NoStuckSuspicion({ boundMs: 1_000 }));
  claim(a, b, 'suspect');
  for (let counter = 0; counter < 5; counter++) {
    claim(c, b, 'suspect', counter);
    simulation.run(900);
    if (counter === 0) expect(simulation.violations).toEqual([]);
  }
  expect(simulation.violations.map(({ node }) => node)).toEqual(['a']);
  expect(told(simulation)).toEqual(['a 1200: b has been suspect since 100 ms']);
});

test('no stuck suspicion: a paused node cannot end one', () => {
  const { simulation, a, b } = trio(new NoStuckSuspicion({ boundMs: 1_000 }));
  claim(a, b, 'suspect');
  simulation.run(500);
  simulation.apply({ type: 'pause', node: 'a' });
  simulation.run(5_000);
  simulation.apply({ type: 'resume', node: 'a' });
  simulation.run(900);
  expect(simulation.violations).toEqual([]);
});

test('by default, a violation stops the run and names the seed', () => {
  const simulation = new Simulation({
    design: scriptedDesign,
    seed: 42,
    network: { latency: { type: 'constant', ms: 10 } },
  });
  const a = simulation.add('a', {});
  const b = simulation.add('b', {});
  claim(a, b, 'dead');
  simulation.watch(new Accuracy({ graceMs: 1_000 }));
  const run = (): void => simulation.run(10_000);
  expect(run).toThrow(RunError);
  const summary = expect.stringMatching(/^accuracy .*: b .*dead/);
  expect(run).toThrow(expect.objectContaining({ summary, node: 'a', elapsedMs: 1_000, seed: 42 }));
  expect(simulation.elapsedMs).toBe(1_000);
});
