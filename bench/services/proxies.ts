/** The nginx recipe under steady requests: what fails, and how soon nginx follows a change. */
import { setTimeout as sleep } from 'node:timers/promises';
import { canCreateNamespaces } from '../../test/kernel/namespace.ts';
import { BALANCER, NginxSite } from '../../test/kernel/nginx-site.ts';
import { RoutedHosts } from '../../test/kernel/routed-hosts.ts';
import { count, seconds, type BenchOptions, type Measurement } from '../support/measurement.ts';

interface Step {
  readonly what: string;
  /** Not part of the time to follow, but its failed requests count. */
  prepare?(site: NginxSite, options: BenchOptions): Promise<void>;
  change(site: NginxSite): Promise<void> | void;
  /** The hosts that nginx should then use. */
  readonly serving: readonly number[];
}

const STEPS: readonly Step[] = [
  { what: 'kill a server', change: (site) => site.killServer(1), serving: [2] },
  { what: 'restart that server', change: (site) => site.startServer(1), serving: [1, 2] },
  { what: 'withdraw a server', change: (site) => site.setOffered(2, false), serving: [1] },
  { what: 'add a server and its agent', change: (site) => site.addServer(3), serving: [1, 3] },
  {
    what: "restart the balancer's agent, which missed an offer",
    async prepare(site) {
      await site.stopBalancerAgent();
      site.setOffered(2, true);
    },
    change: (site) => site.startBalancerAgent(),
    serving: [1, 2, 3],
  },
  {
    what: 'reconnect that agent after a minute, in which it missed a withdrawal',
    async prepare(site, { quick }) {
      await site.setCutOff(true);
      site.setOffered(3, false);
      await sleep(quick ? 6000 : 60_000);
      if (site.upstream.length < 3) throw new Error('nginx lost a server during the cut');
    },
    change: (site) => site.setCutOff(false),
    serving: [1, 2],
  },
];

/** Shows late failures, and starts the next step at a random point between two checks. */
const AFTERMATH_MS = 2000;
const TARGET_MS = 3000;

export async function* nginx(options: BenchOptions): AsyncIterable<Measurement> {
  if (!canCreateNamespaces()) throw new Error('this group needs Linux and root');
  const network = new RoutedHosts(BALANCER);
  const site = new NginxSite(network);
  try {
    await network.connect();
    await site.start();
    for (const step of STEPS) yield await measure(site, step, options);
  } finally {
    await site.close();
    await network.close();
  }
}

async function measure(site: NginxSite, step: Step, options: BenchOptions): Promise<Measurement> {
  const [from, reloads] = [site.answers.length, site.reloads];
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
    on: `requests: ${count(answers.length)}, reloads: ${site.reloads - reloads}`,
    measured: `${failed} failed, followed in ${seconds(ms, 1)}`,
    target: `0 failed, ${seconds(TARGET_MS, 0)}`,
    met: failed === 0 && ms <= TARGET_MS,
  };
}
