/** The load balancer recipes under steady requests: what fails, and how soon the proxy follows. */
import { setTimeout as sleep } from 'node:timers/promises';
import { HaproxySite } from '../../test/kernel/haproxy-site.ts';
import { canCreateNamespaces } from '../../test/kernel/namespace.ts';
import { NginxSite } from '../../test/kernel/nginx-site.ts';
import { BALANCER, type ProxySite } from '../../test/kernel/proxy-site.ts';
import { RoutedHosts } from '../../test/kernel/routed-hosts.ts';
import { count, seconds, type BenchOptions, type Measurement } from '../support/measurement.ts';

interface Step {
  readonly what: string;
  /** Not part of the time to follow, but its failed requests count. */
  prepare?(site: ProxySite, options: BenchOptions): Promise<void>;
  change(site: ProxySite): Promise<void>;
  /** The hosts that the proxy should then use. */
  readonly serving: readonly number[];
}

const STEPS: readonly Step[] = [
  { what: 'kill a server', change: (site) => site.killServer(1), serving: [2] },
  { what: 'restart that server', change: (site) => site.startServer(1), serving: [1, 2] },
  { what: 'withdraw a server', change: (site) => site.setOffered(2, false), serving: [1] },
  { what: 'add a server and its daemon', change: (site) => site.addServer(3), serving: [1, 3] },
  {
    what: "restart the balancer's daemon, which missed an offer",
    async prepare(site) {
      await site.stopBalancerAgent();
      await site.setOffered(2, true);
    },
    change: (site) => site.startBalancerAgent(),
    serving: [1, 2, 3],
  },
  {
    what: 'reconnect that daemon after a minute, in which it missed a withdrawal',
    async prepare(site, { quick }) {
      await site.setCutOff(true);
      await sleep(quick ? 6000 : 60_000);
      const { length } = await site.upstream();
      if (length < 3) throw new Error(`the proxy kept only ${length} of 3 servers during the cut`);
      await site.setOffered(3, false);
    },
    change: (site) => site.setCutOff(false),
    serving: [1, 2],
  },
];

/** Shows late failures, and starts the next step at a random point between two checks. */
const AFTERMATH_MS = 2000;
const TARGET_MS = 3000;

export function haproxy(options: BenchOptions): AsyncIterable<Measurement> {
  return runSteps(HaproxySite, options);
}

export function nginx(options: BenchOptions): AsyncIterable<Measurement> {
  return runSteps(NginxSite, options);
}

async function* runSteps(
  Site: new (network: RoutedHosts) => ProxySite,
  options: BenchOptions,
): AsyncIterable<Measurement> {
  if (!canCreateNamespaces()) throw new Error('this group needs Linux and root');
  const network = new RoutedHosts(BALANCER);
  const site = new Site(network);
  try {
    await network.connect();
    await site.start();
    for (const step of STEPS) yield await measure(site, step, options);
  } finally {
    await site.close();
    await network.close();
  }
}

async function measure(site: ProxySite, step: Step, options: BenchOptions): Promise<Measurement> {
  const from = site.answers.length;
  await step.prepare?.(site, options);
  const startMs = performance.now();
  await step.change(site);
  await site.untilServing(step.serving);
  const ms = performance.now() - startMs;
  await sleep(AFTERMATH_MS * (1 + Math.random()));
  const answers = site.answers.slice(from);
  const failed = answers.filter((host) => host === 0).length;
  return {
    what: step.what,
    on: `${count(answers.length)} requests`,
    measured: `${failed} failed, followed in ${seconds(ms, 1)}`,
    target: `0 failed, ${seconds(TARGET_MS, 0)}`,
    met: failed === 0 && ms <= TARGET_MS,
  };
}
