/** What still holds a cluster back at the end of a run. */
import type { ObservedRun } from '../../sim/scenario/scenario-design.ts';
import type { Scenario, ScenarioFault } from '../../sim/scenario/scenario.ts';
import type { RedisClusterProtocol } from '../../systems/redis-cluster/protocol.ts';

/** Returns the entries of the timeline that happen within the run, by time. */
export function happenedFaults({ faults, untilMs }: Scenario): ScenarioFault[] {
  return faults.filter(({ atMs }) => atMs <= untilMs).toSorted((a, b) => a.atMs - b.atMs);
}

/** Returns the times of the cuts that never heal, and the nodes that stay paused. */
export function lastingFaults(scenario: Scenario): { cutsMs: number[]; paused: string[] } {
  let cuts: { readonly atMs: number; readonly name?: string }[] = [];
  const paused = new Set<string>();
  for (const fault of happenedFaults(scenario)) {
    const { type } = fault;
    if (type === 'partition' || type === 'one-way-cut' || type === 'pair-cut' || type === 'udp-cut')
      cuts.push(fault);
    if (type === 'heal') cuts = cuts.filter(({ name }) => name !== (fault.name ?? name));
    if (type === 'pause') paused.add(fault.node);
    if (type === 'resume' || type === 'restart' || type === 'crash' || type === 'power-off')
      paused.delete(fault.node);
  }
  return { cutsMs: cuts.map(({ atMs }) => atMs), paused: [...paused] };
}

/** Gives `votingMasters` and `masters` if no node of a Redis Cluster reaches a majority of them. */
export function missingMajority(
  { hosts }: ObservedRun,
  scenario: Scenario,
): Record<string, number> {
  if (scenario.design !== 'redis-cluster') return {};
  const { paused } = lastingFaults(scenario);
  const running = hosts.filter(({ isUp, name }) => isUp && !paused.includes(name));
  const peers = new Set(running.map(({ self }) => self));
  const views = running.map(({ protocol }) => {
    const { voters } = protocol as RedisClusterProtocol;
    const voting = voters.filter(({ peer, status }) => status === 'alive' && peers.has(peer));
    return { votingMasters: voting.length, masters: voters.length };
  });
  const [best] = views.toSorted((a, b) => b.votingMasters - a.votingMasters);
  return best && best.masters > 0 && 2 * best.votingMasters <= best.masters ? best : {};
}
