/** One half-broken group in a healthy cluster, for tests and benchmarks. */
import { halfBrokenFaults, type HalfBrokenGroup } from '../../src/lab/verify/search/half-broken.ts';
import { LargeCluster } from './large-cluster.ts';

export interface BrokenGroupOptions extends Pick<HalfBrokenGroup, 'defect' | 'rhythm'> {
  readonly nodes: number;
  readonly broken: number;
  /** True if a cut also separates the broken nodes from each other. */
  readonly areApart?: boolean;
  readonly seed?: number;
  /** Loss in the whole network. */
  readonly loss?: number;
  readonly untilMs?: number;
}

/** Names of members, as any healthy node saw them. */
export interface BrokenGroupResult {
  /** Healthy members that were unsound or dead at any time. */
  readonly harmed: readonly string[];
  /** Broken members that are live and sound at the end. */
  readonly unmarked: readonly string[];
}

export function breakGroup(options: BrokenGroupOptions): BrokenGroupResult {
  const { areApart = false, defect, loss = 0, rhythm, seed = 1, untilMs = 160_000 } = options;
  const cluster = new LargeCluster(options.nodes, { seed, loss });
  const { names, simulation } = cluster;
  const [nodes, healthy] = [names.slice(0, options.broken), names.slice(options.broken)];
  const others = areApart ? names : healthy;
  for (const fault of halfBrokenFaults({ defect, nodes, others, fromMs: 0, untilMs, rhythm })) {
    simulation.schedule(fault.atMs, fault);
  }
  const harmed = new Set<string>();
  simulation.on(({ index }, event) => {
    if (event.type !== 'member-failed' && event.type !== 'member-unsound') return;
    if (index >= nodes.length && !nodes.includes(event.member.name)) harmed.add(event.member.name);
  });
  simulation.runUntil(untilMs - 1);
  const sound = new Set(healthy.flatMap((name) => cluster.soundAt(name)));
  return { harmed: [...harmed], unmarked: nodes.filter((name) => sound.has(name)) };
}
