/** What still holds a cluster back at the end of a run. */
import { episodesOf, inForce } from '../../sim/scenario/episodes.ts';
import type { ObservedRun } from '../../sim/scenario/scenario-design.ts';
import type { Scenario, ScenarioFault } from '../../sim/scenario/scenario.ts';
import type { RedisClusterProtocol } from '../../systems/redis-cluster/protocol.ts';

/** Returns the entries of the timeline that happen within the run, by time. */
export function happenedFaults({ faults, untilMs }: Scenario): ScenarioFault[] {
  return faults.filter(({ atMs }) => atMs <= untilMs).toSorted((a, b) => a.atMs - b.atMs);
}

/** Returns the times of the cuts that never heal, and the nodes that stay paused. */
export function lastingFaults(scenario: Scenario): { cutsMs: number[]; paused: string[] } {
  const { faults, untilMs } = scenario;
  return {
    cutsMs: inForce(episodesOf(faults, 'cut', 'udp-cut'), untilMs).map(({ fromMs }) => fromMs),
    paused: inForce(episodesOf(faults, 'pause'), untilMs).map(({ start }) => start.node),
  };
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
