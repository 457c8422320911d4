/**
 * Random scenarios of an application: replicas with generated names start, are deployed once or
 * twice, and get visits from guests. Most faults and calls fall close to a start or an end.
 *
 * The nodes of such a scenario are processes, their `config` has options of `joinCluster` and the
 * `version` of the cache, and its commands are those of `program.ts`.
 */
import { Xoshiro128 } from '../../../core/index.ts';
import type { Fault } from '../../../sim/faults/fault.ts';
import type { Scenario, ScenarioFault, ScenarioNode } from '../../../sim/scenario/scenario.ts';
import { Choices } from '../../basics/scenario-choices.ts';

/** The `design` of these scenarios, and their name in `sim search --faults`. */
export const APPLICATION = 'application';

/** Time after the last entry. The gap for a crashed publisher can take twice two minutes. */
export const CALM_MS = 300_000;

export interface ApplicationOptions {
  readonly seed: number;
  /** Name of the running program. */
  readonly build: string;
  /** Number of replicas. Default: random, 1 to 5. */
  readonly nodes?: number;
}

export function applicationScenario({ seed, build, nodes }: ApplicationOptions): Scenario {
  const plan = new Plan(new Xoshiro128(seed, APPLICATION));
  let replicas = firstStart(plan, nodes ?? plan.pick([1, 2, 2, 3, 3, 4, 5]));
  for (let left = plan.between(1, 2); left > 0; left--) replicas = deploy(plan, replicas);
  for (let left = plan.below(3); left > 0; left--) visit(plan);
  for (let left = plan.below(5); left > 0; left--) disturb(plan);
  for (let left = CALLS; left > 0; left--) call(plan);
  const faults = plan.faults.toSorted((a, b) => a.atMs - b.atMs);
  const maxMs = plan.pick([1, 2, 2, 20, 80]);
  const scenario = {
    version: 1,
    build,
    seed,
    design: APPLICATION,
    config: {},
    nodes: plan.nodes,
    network: { latency: { type: 'uniform', minMs: maxMs / 10, maxMs } },
    faults,
    checks: [],
  } as const;
  return { ...scenario, untilMs: lastEntryMs(plan.nodes, faults) + CALM_MS };
}

/** Returns the time of the last start, fault or command. */
export function lastEntryMs(
  nodes: readonly ScenarioNode[],
  faults: readonly ScenarioFault[],
): number {
  return [...nodes, ...faults].reduce((last, { atMs = 0 }) => Math.max(last, atMs), 0);
}

/** The planned life of a replica. */
export interface Life {
  readonly name: string;
  readonly startMs: number;
  endMs: number;
}

/** The scenario so far. */
export class Plan extends Choices {
  readonly nodes: ScenarioNode[] = [];
  readonly faults: ScenarioFault[] = [];
  readonly lives: Life[] = [];
  /** Times at which a process starts or ends, or a fault begins or ends. */
  readonly moments: number[] = [];
  /** Kinds of faults that each process has. Two of one kind would end each other. */
  readonly disturbed = new Set<string>();
  /** Time of the last step of the deploys. */
  nowMs = 0;
  /** Version of the cache in the latest release. */
  version: number | undefined;

  /** The order of the names is not that of the starts. */
  add(kind: string, atMs: number, options?: ScenarioNode['config']): string {
    const { version } = this;
    const config = version === undefined ? options : { ...options, version };
    const name = `${kind}-${this.below(36 ** 3).toString(36)}-${this.nodes.length + 1}`;
    this.nodes.push({ name, atMs, ...(config && { config }) });
    this.moments.push(atMs);
    return name;
  }

  /** Adds a replica that runs until a later step ends it. */
  addLife(startMs: number): Life {
    const life = { name: this.add('web', startMs), startMs, endMs: Infinity };
    this.lives.push(life);
    return life;
  }

  configure(name: string, options: ScenarioNode['config']): void {
    const index = this.nodes.findIndex((node) => node.name === name);
    const node = this.nodes[index]!;
    this.nodes[index] = { ...node, config: { ...node.config, ...options } };
  }

  command(atMs: number, node: string, command: string, argument?: string): void {
    this.faults.push({ atMs, type: 'command', node, command, ...(argument && { argument }) });
  }

  /** Draws a delay of which each order of magnitude is about equally likely. */
  delay(msMax: number): number {
    return this.below(1 + Math.ceil(msMax / 4 ** this.below(6)));
  }

  /** Draws a time shortly before or after a moment. */
  near(): number {
    const momentMs = this.pick(this.moments);
    return Math.max(0, momentMs + this.pick([-1, 1]) * this.delay(NEAR_MS));
  }

  runningAt(atMs: number): Life[] {
    return this.lives.filter(({ startMs, endMs }) => startMs <= atMs && atMs < endMs);
  }
}

/** Starts the first replicas, which write the settings. */
function firstStart(plan: Plan, count: number): Life[] {
  const replicas = start(plan, count);
  plan.nowMs += plan.between(3000, 6000);
  plan.command(plan.nowMs, plan.pick(replicas).name, 'set', 'small');
  if (plan.chance(0.2)) plan.command(plan.nowMs, plan.pick(replicas).name, 'set', 'large');
  return replicas;
}

/** Starts replicas at nearly the same time. */
function start(plan: Plan, count: number): Life[] {
  const spreadMs = plan.delay(2000);
  return Array.from({ length: count }, () => {
    const life = plan.addLife(plan.nowMs + plan.below(spreadMs + 1));
    if (plan.chance(0.1)) {
      const byMs = plan.between(-CLOCK_ERROR_MS, CLOCK_ERROR_MS);
      plan.faults.push({ atMs: 0, type: 'wall-jump', node: life.name, byMs });
    }
    return life;
  });
}

/** Replaces the replicas: one by one, several at once, or all at once. Mostly new ones first. */
function deploy(plan: Plan, old: readonly Life[]): Life[] {
  const size = plan.pick([1, 2, old.length]);
  const stopsFirst = plan.chance(0.2);
  const killShare = plan.pick([0, 0, 0.3, 1]);
  const replicas: Life[] = [];
  plan.nowMs += plan.between(2000, 10_000);
  if (plan.chance(0.25)) plan.version = (plan.version ?? 0) + 1;
  for (let first = 0; first < old.length; first += size) {
    const batch = old.slice(first, first + size);
    const steps = [
      () => replicas.push(...start(plan, batch.length)),
      () => stop(plan, batch, killShare),
    ];
    for (const step of stopsFirst ? steps.toReversed() : steps) {
      step();
      plan.nowMs += plan.pick([plan.delay(4000), plan.between(2000, 6000)]);
    }
  }
  return replicas;
}

/** Ends replicas at nearly the same time. Each publishes until its end. */
function stop(plan: Plan, replicas: readonly Life[], killShare: number): void {
  const spreadMs = plan.delay(500);
  for (const life of replicas) {
    const { name: node, startMs } = life;
    const atMs = Math.max(startMs, plan.nowMs + plan.below(spreadMs + 1));
    life.endMs = atMs;
    plan.moments.push(atMs);
    plan.command(Math.max(startMs, atMs - plan.delay(200)), node, 'publish');
    if (!plan.chance(killShare)) plan.command(atMs, node, 'leave');
    else plan.faults.push({ atMs, type: plan.pick(['crash', 'crash', 'power-off']), node });
  }
}

/** Adds a script that invalidates a key, publishes and leaves. It may be busy while it joins. */
function visit(plan: Plan): void {
  const atMs = plan.pick([plan.near(), plan.below(plan.nowMs)]);
  const node = plan.add('script', atMs, { guest: true });
  plan.command(atMs, node, 'invalidate', plan.pick(KEYS));
  plan.command(atMs, node, 'publish');
  plan.command(atMs + plan.pick([0, plan.delay(20_000)]), node, 'leave');
  if (!plan.chance(0.3)) return;
  const busyMs = atMs + 1 + plan.delay(20);
  plan.faults.push(
    { atMs: busyMs, type: 'pause', node },
    { atMs: busyMs + plan.between(1000, 5000), type: 'resume', node },
  );
}

/** Makes one replica slow, blocked or cut off, often for longer than any feature waits. */
export function disturb(plan: Plan): void {
  const fromMs = plan.near();
  const running = plan.runningAt(fromMs);
  if (running.length === 0) return;
  const node = plan.pick(running).name;
  const [begin, end] = plan.pick(DISTURBANCES)(plan, node);
  if (plan.disturbed.has(`${begin.type} ${node}`)) return;
  plan.disturbed.add(`${begin.type} ${node}`);
  if (begin.type === 'loss' && begin.loss >= TCP_LOSS_MAX) plan.configure(node, { retry: true });
  // A process on a fraction of a core is blocked again and again.
  const times = begin.type === 'pause' && plan.chance(0.3) ? plan.between(3, 10) : 1;
  let atMs = fromMs;
  for (let left = times; left > 0; left--) {
    const forMs = plan.between(200, times > 1 || plan.chance(0.4) ? 3000 : DISTURBED_MS_MAX);
    plan.faults.push({ atMs, ...begin }, { atMs: atMs + forMs, ...end });
    atMs += forMs + 1 + plan.delay(100);
  }
  plan.moments.push(fromMs, atMs);
}

type Disturbance = (plan: Plan, node: string) => readonly [begin: Fault, end: Fault];

const block: Disturbance = (_, node) => [
  { type: 'pause', node },
  { type: 'resume', node },
];

const cutOff: Disturbance = (plan, node) => {
  const others = plan.lives.filter(({ name }) => name !== node).map(({ name }) => name);
  const groups = [[node, ...plan.pickSome(others, plan.below(others.length))]];
  return [
    { type: 'partition', groups, name: node, mode: plan.pick(['drop', 'drop', 'reject']) },
    { type: 'heal', name: node },
  ];
};

const DISTURBANCES: readonly Disturbance[] = [
  block,
  block,
  block,
  cutOff,
  cutOff,
  (_, node) => [
    { type: 'starve', node },
    { type: 'feed', node },
  ],
  (plan, node) => [
    { type: 'slow', node, byMs: plan.between(50, 2000) },
    { type: 'slow', node, byMs: 0 },
  ],
  (plan, node) => [
    { type: 'loss', node, loss: plan.between(5, 50) / 100 },
    { type: 'loss', node, loss: 0 },
  ],
];

function call(plan: Plan): void {
  const atMs = plan.chance(0.7) ? plan.near() : plan.below(plan.nowMs);
  const running = plan.runningAt(atMs);
  if (running.length === 0) return;
  const command = plan.pick(['publish', 'publish', 'read', 'read', 'read', 'invalidate']);
  const key = command === 'publish' ? undefined : plan.pick(KEYS);
  plan.command(atMs, plan.pick(running).name, command, key);
}

/** With more loss, TCP can stand still for a whole join, which then needs `retry`. */
const TCP_LOSS_MAX = 0.3;
/** Few keys, so that calls meet. */
const KEYS = ['a', 'b', 'c'];
/** Gives each start and end a few calls. More would only cost time. */
const CALLS = 90;
/** Longer than a join, a leave or an invalidation. */
const NEAR_MS = 4000;
/** Longer than the timeouts of a join and of a connection together. */
const DISTURBED_MS_MAX = 40_000;
/** Longer than a deploy, and within the five minutes that the map needs. */
const CLOCK_ERROR_MS = 60_000;
