/**
 * State written in a random scenario during its faults: own state and the shared map, with few keys
 * that are written again and again by any node. Some writes happen during partitions, some with
 * different clocks. The last write comes before the faults end, so that all nodes have time to
 * agree.
 */
import type { Random } from '../../../core/index.ts';
import type { ScenarioFault } from '../../../sim/scenario/scenario.ts';

/** Where and when programs write and publish in a random scenario. */
export interface ProgramOptions {
  /** Names of the nodes that write and publish. */
  readonly names: readonly string[];
  readonly fromMs: number;
  readonly untilMs: number;
  /** Other faults of the scenario. */
  readonly faults: readonly ScenarioFault[];
}

/** Returns no writes in half of all scenarios, because most guarantees do not depend on state. */
export function dataWrites(random: Random, options: ProgramOptions): ScenarioFault[] {
  if (random.below(2) === 0) return [];
  const { faults, fromMs, names, untilMs } = options;
  const keys = 1 + random.below(KEYS_MAX);
  const count = 1 + random.below(WRITES_MAX);
  const writes: ScenarioFault[] = [];
  const write = (atMs: number): void => {
    const node = names[random.below(names.length)]!;
    const key = `k${random.below(keys)}`;
    const command = COMMANDS[random.below(COMMANDS.length)]!;
    const value = `${writes.length}`.repeat(random.below(20) === 0 ? 100 : 1);
    const argument = command.endsWith('delete') ? key : `${key}=${value}`;
    writes.push({ atMs, type: 'command', node, command, argument });
  };
  for (let i = 0; i < count; i++) {
    // Several writes at the same time cause races.
    let atMs = fromMs + random.below(untilMs - fromMs);
    atMs -= random.below(2) === 0 ? atMs % 5000 : 0;
    write(Math.max(fromMs, atMs));
  }
  for (const { atMs, type } of faults) {
    if (!CUTS.has(type) || random.below(2) === 0) continue;
    for (let i = random.below(4); i >= 0; i--) {
      write(Math.min(untilMs, atMs + random.below(CUT_MS_MAX)));
    }
  }
  return random.below(2) === 0 ? writes : [...writes, ...clockJumps(random, options)];
}

/** Sets some clocks a few seconds wrong. Received versions must then order the writes. */
function clockJumps(random: Random, { fromMs, names, untilMs }: ProgramOptions) {
  return Array.from({ length: 1 + random.below(JUMPS_MAX) }, (): ScenarioFault => {
    const atMs = fromMs + random.below(untilMs - fromMs);
    const byMs = random.below(2 * JUMP_MS_MAX + 1) - JUMP_MS_MAX;
    return { atMs, type: 'wall-jump', node: names[random.below(names.length)]!, byMs };
  });
}

/**
 * True if all clocks are within five minutes of each other. An entry written by a clock further
 * ahead stays at the nodes that accepted it.
 */
export function areClocksNear(faults: readonly ScenarioFault[]): boolean {
  return !faults.some((fault) => fault.type === 'wall-jump' && Math.abs(fault.byMs) > APART_MS_MAX);
}

/** True for writes to own state or the shared map. */
export function isStateWrite(fault: ScenarioFault): boolean {
  return fault.type === 'command' && /^(map-)?(set|set-large|fill|delete)$/.test(fault.command);
}

/** Maximum error of a clock over `timeMs`, from jumps and drift. */
export function clockErrorMs(faults: readonly ScenarioFault[], timeMs: number): number {
  const leaps = new Map<string, number>();
  for (const fault of faults) {
    if (fault.type !== 'wall-jump') continue;
    leaps.set(fault.node, (leaps.get(fault.node) ?? 0) + Math.abs(fault.byMs));
  }
  return Math.max(0, ...leaps.values()) + timeMs * DRIFT_MAX;
}

/** Maximum drift in a random scenario. */
const DRIFT_MAX = 0.1;
/** Even two such jumps of two nodes stay below five minutes. */
const APART_MS_MAX = 60_000;
/** Deletions are as frequent as writes. */
const COMMANDS = [
  'set',
  'set',
  'map-set',
  'map-set',
  'delete',
  'map-delete',
  'map-delete',
] as const;
const KEYS_MAX = 6;
/** Gossip does not reach the other side during these faults. */
const CUTS: ReadonlySet<string> = new Set(['partition', 'pair-cut', 'one-way-cut']);
const CUT_MS_MAX = 10_000;
const JUMPS_MAX = 4;
const JUMP_MS_MAX = 20_000;
const WRITES_MAX = 60;
