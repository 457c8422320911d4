/** A simulated cluster with a past, in which every member shares state and listens to events. */
import { hearsay } from '../../src/cluster/protocol/index.ts';
import { remember, type History } from '../../src/lab/designs/hearsay/hearsay-history.ts';
import { hearsayConfig } from '../../src/membership/contract/config.ts';
import { addressOf, Simulation } from '../../src/sim/simulation.ts';

export function agedCluster(members: number, history: History) {
  const network = { latency: { type: 'uniform', minMs: 0.2, maxMs: 2 }, loss: 0 } as const;
  const simulation = new Simulation({ design: hearsay, seed: 1, network });
  const running = () => simulation.hosts.filter(({ isUp }) => isUp);
  const until = (holds: () => boolean): number => {
    const fromMs = simulation.elapsedMs;
    while (!holds() && simulation.elapsedMs - fromMs < 120_000) simulation.run(10);
    return simulation.elapsedMs - fromMs;
  };
  /** Returns the time until the new member has all data. */
  const join = (): number => {
    const name = `n${simulation.hosts.length}`;
    const seeds = running()
      .slice(-1)
      .map((host) => addressOf(simulation.hosts.indexOf(host)));
    const host = simulation.add(name, hearsayConfig({ name, seeds }));
    host.call((protocol, env) => {
      if (seeds.length === 0) remember(protocol, env, history);
      else protocol.startInitialSync(env);
      protocol.topics.start(env);
    });
    return until(() => !host.protocol.progress.isSyncing);
  };
  /** Crashes the oldest member. Returns the time until all know. */
  const crash = (): number => {
    const { name } = running()[0]!;
    simulation.apply({ type: 'crash', node: name });
    return until(() => running().every(({ protocol }) => protocol.member(name)?.status === 'dead'));
  };
  join();
  simulation.run(60_000);
  while (simulation.hosts.length < members) join();
  simulation.run(60_000);
  return { crash, join, running, simulation };
}
