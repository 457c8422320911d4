/** Several nodes start together beside a cluster with a map, and have each other as seeds. */
import { Xoshiro128 } from '../../../core/index.ts';
import type { ScenarioFault, ScenarioNode } from '../../../sim/scenario/scenario.ts';
import { addressOf } from '../../../sim/simulation.ts';
import { SETTINGS_PREFIX, SPREAD_MS } from '../../designs/hearsay/audits/sync-audit.ts';
import { Choices } from '../../basics/scenario-choices.ts';

/** Returns nodes and faults for at least three nodes. */
export function newcomers(
  seed: number,
  count: number,
): { nodes: ScenarioNode[]; faults: ScenarioFault[] } {
  const choices = new Choices(new Xoshiro128(seed, 'newcomers'));
  const members = choices.between(1, Math.min(count - 2, MEMBERS_MAX));
  const all = Array.from({ length: count }, (_, i) => addressOf(i));
  const seedsOf = choices.pick([
    () => all,
    (i: number) => all.slice(0, i),
    (i: number) => [addressOf(Math.min(i - 1, members + 1))],
  ]);
  const apartMs = choices.pick([0, 5, 50]);
  const nodes = all.map((address, i) => ({
    name: `n${i}`,
    address,
    atMs: i < members ? 0 : START_MS + (i - members) * apartMs,
    config: { seeds: i < members ? [addressOf(0)] : seedsOf(i) },
  }));
  const argument = `${SETTINGS_PREFIX}=${choices.pick([1, 40, 300])}*${choices.pick([1, 80])}`;
  const busyMs = choices.pick([1, 100, 700]);
  const faults = nodes.flatMap(({ atMs, name: node }, i): ScenarioFault[] =>
    i < members
      ? [
          { atMs: START_MS - 1, type: 'pause', node },
          { atMs: START_MS + busyMs, type: 'resume', node },
        ]
      : [{ atMs, type: 'command', node, command: 'first-sync' }],
  );
  faults.push({ atMs: WRITE_MS, type: 'command', node: 'n0', command: 'map-fill', argument });
  return { nodes, faults: faults.sort((a, b) => a.atMs - b.atMs) };
}

/** With more members, one of them would nearly always reply first. */
const MEMBERS_MAX = 3;
/** By then the members know each other. */
const WRITE_MS = 10_000;
/** A first write may wait for some seconds. */
export const START_MS = 2 * WRITE_MS + SPREAD_MS;
