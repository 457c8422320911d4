/** The recipe for Compose, with namespaces and dnsmasq in place of the platform. */
import { randomBytes } from 'node:crypto';
import { test, type TestContext } from 'vitest';
import { ContainerNetwork } from '../kernel/container-network.ts';
import { skipWithoutNamespaces } from '../kernel/kernel-lab.ts';
import { Replicas, type Slot } from '../kernel/replicas.ts';
import { NO_VIOLATIONS, violationsOf } from './check-history.ts';
import { Machine } from './machine.ts';
import { composeWorkload, imageArgs, type Workload } from './manifests.ts';
import { Visitor } from './visitor.ts';

const SECRET = randomBytes(32).toString('base64');
/** The first start alone takes 32 s. */
const TEST_MS_MAX = 400_000;

async function openPlatform(context: TestContext, workload: Workload) {
  skipWithoutNamespaces(context, 'dnsmasq', 'setpriv');
  const machine = new Machine();
  const { history } = machine;
  const network = new ContainerNetwork(machine.home, workload.dnsName);
  const { env } = workload;
  const replicas = new Replicas(network, history, { args: imageArgs(), cwd: machine.app, env });
  context.onTestFinished(async () => replicas.close().then(async () => machine.close()));
  await network.open();
  const visitor = new Visitor(history, await network.agent());
  const urlOf = ({ ip }: Slot): string => `http://${ip}:${workload.port}`;
  return {
    history,
    replicas,
    ready: async (container: Slot) =>
      history.until(`the readiness of ${container.hostname}`, async () =>
        visitor.get(urlOf(container) + workload.readyPath).catch(() => undefined),
      ),
    seeOneSite: async () => visitor.seeOneSite(replicas.all.map(urlOf), replicas.all.length),
  };
}

test.concurrent(
  'Compose starts, loses a container, and scales to one',
  { timeout: TEST_MS_MAX },
  async (context) => {
    const { expect } = context;
    const workload = composeWorkload({ HEARSAY_SECRET: SECRET });
    const { history, replicas, ready, seeOneSite } = await openPlatform(context, workload);
    await Promise.all(
      Array.from({ length: workload.replicas }, async () => ready(await replicas.add())),
    );
    await seeOneSite();

    const first = await history.next(/^holds importer/, 0);
    await replicas.remove(
      replicas.all.find((each) => replicas.pidOf(each) === first.pid)!,
      'SIGKILL',
    );
    await ready(await replicas.add());
    await history.next(/^holds importer/, first.atMs);
    await seeOneSite();

    const stops = replicas.all.slice(0, -1).map(async (each) => replicas.remove(each, 'SIGTERM'));
    expect(await Promise.all(stops)).toEqual([0, 0]);
    const last = replicas.pidOf(replicas.all[0]!);
    await history.until(
      'the last importer',
      () => history.matching(/^holds importer/).at(-1)!.pid === last,
    );
    await seeOneSite();
    expect(violationsOf(history.entries)).toEqual(NO_VIOLATIONS);
    expect(history.matching(/^starts/)).toHaveLength(workload.replicas + 1);
  },
);
