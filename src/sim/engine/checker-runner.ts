import type { Membership } from '../../core/index.ts';
import type { Checker, Observed, ObservedNode, Report, Violation } from '../checkers/checker.ts';
import { MemberLists } from './member-lists.ts';
import { RunError } from '../run-error.ts';
import type { SimNode } from './sim-node.ts';
import { EventKind, type SimWorld } from './world.ts';

/** One protocol period of the common designs. */
const EVERY_MS = 1_000;

/** Limits memory; more violations tell nothing new. */
const VIOLATIONS_MAX = 1_000;

export interface WatchOptions {
  /** Time between checks, in ms. Default: 1,000. */
  readonly everyMs?: number;
  /** Records violations instead of stopping. Default: the first violation stops the run. */
  readonly collect?: boolean;
}

interface WatchedChecker {
  readonly checker: Checker;
  readonly everyMs: number;
  readonly report: Report;
}

/** Runs checkers at intervals and collects what they report. */
export class CheckerRunner<P extends Membership, E> {
  /** Each violation once. */
  readonly violations: Violation[] = [];
  readonly #world: SimWorld<P, E>;
  readonly #seen = new Set<string>();
  readonly #memberLists = new MemberLists();
  /** Checkers by the time of their next check. Those of one time share an observation. */
  readonly #due = new Map<number, WatchedChecker[]>();

  constructor(world: SimWorld<P, E>) {
    this.#world = world;
  }

  add(checker: Checker, { everyMs = EVERY_MS, collect = false }: WatchOptions): void {
    const report: Report = (node, text) => {
      if (collect) this.#collect(checker.name, node, text);
      else throw this.#error(checker.name, node, text);
    };
    this.#schedule({ checker, everyMs, report });
  }

  #schedule(watched: WatchedChecker): void {
    const atMs = this.#world.now + watched.everyMs;
    const others = this.#due.get(atMs);
    if (others !== undefined) {
      others.push(watched);
      return;
    }
    this.#due.set(atMs, [watched]);
    this.#world.runAfter(watched.everyMs, () => this.#check(atMs));
  }

  #check(atMs: number): void {
    const due = this.#due.get(atMs) ?? [];
    this.#due.delete(atMs);
    this.#memberLists.release();
    const run = observeRun(this.#world, this.#memberLists);
    for (const watched of due) {
      watched.checker.observe(run, watched.report);
      this.#schedule(watched);
    }
  }

  #collect(checker: string, node: string, text: string): void {
    if (this.violations.length >= VIOLATIONS_MAX) return;
    const key = JSON.stringify([checker, node, text]);
    if (this.#seen.has(key)) return;
    this.#seen.add(key);
    this.violations.push({ checker, atMs: this.#world.elapsedMs, node, text });
  }

  #error(checker: string, node: string, text: string): RunError {
    const { seed, elapsedMs } = this.#world;
    return new RunError(`${checker} is violated: ${text}`, seed, elapsedMs, node);
  }
}

function observeRun<P extends Membership, E>(world: SimWorld<P, E>, lists: MemberLists): Observed {
  const started = world.nodes.filter(({ instance }) => instance > 0);
  let quietSince = world.hasNetworkFault ? Infinity : world.networkChangedAt;
  for (const node of started) {
    const isFaulty = node.isAlive && !node.isFaultFree;
    quietSince = Math.max(quietSince, isFaulty ? Infinity : lastDisturbedAt(node));
  }
  let counts: TimerCounts | undefined; // Counted at the first request.
  const timers = (): TimerCounts => (counts ??= countTimers(world));
  const nodes = new Map(
    started.map((node) => [node.index, observeNode(world, node, timers, lists)]),
  );
  return {
    elapsedMs: world.elapsedMs,
    quietSinceMs: sinceStart(world, quietSince),
    nodes: [...nodes.values()],
    ownerOf: (peer) => nodes.get(world.receiverOf(peer)),
  };
}

type TimerCounts = ReadonlyMap<number, number>;

/** Counts pending timers of all nodes in one pass. */
function countTimers<P, E>({ nodes, pool }: SimWorld<P, E>): TimerCounts {
  const counts = new Map<number, number>();
  pool.forEachPending(EventKind.Timer, (node, instance) => {
    if (nodes[node]!.instance === instance) counts.set(node, (counts.get(node) ?? 0) + 1);
  });
  return counts;
}

function observeNode<P extends Membership, E>(
  world: SimWorld<P, E>,
  node: SimNode<P, E>,
  timers: () => TimerCounts,
  lists: MemberLists,
): ObservedNode {
  const isHealthy = node.isFaultFree && !world.hasNetworkFault;
  const healthySince = isHealthy
    ? Math.max(lastDisturbedAt(node), world.networkChangedAt)
    : Infinity;
  const protocol = node.protocol!;
  return {
    name: node.name,
    member: node.member,
    cluster: node.cluster,
    self: node.self,
    isUp: node.isAlive,
    stopReason: node.isAlive ? undefined : node.stopReason,
    healthySinceMs: sinceStart(world, healthySince),
    downSinceMs: sinceStart(world, node.isAlive ? Infinity : node.instanceChangedAt),
    members: () => lists.read(node.cluster, protocol),
    holdings: () => protocol.holdings?.() ?? [],
    forgettings: protocol.forgettings ?? 0,
    heldData: () => protocol.heldData?.() ?? [],
    timers: () => timers().get(node.index) ?? 0,
    checksum: () => protocol.checksum(),
  };
}

/** Time of the node's last start, end or fault. */
function lastDisturbedAt<P, E>(node: SimNode<P, E>): number {
  return Math.max(node.instanceChangedAt, node.lastFaultAt);
}

function sinceStart<P, E>(world: SimWorld<P, E>, at: number): number | undefined {
  if (at === Infinity) return undefined;
  return Math.max(0, at - world.startMs);
}
