/** The pages on deployment, on hosts whose firewalls allow only the ports that the pages name. */
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, type TestContext } from 'vitest';
import { hasPostgres, PostgresServer } from '../adapters/postgres-server.ts';
import { BRIDGE_IP, ContainerNetwork } from '../kernel/container-network.ts';
import { skipWithoutNamespaces } from '../kernel/kernel-lab.ts';
import { skipWithout } from '../support/required-tool.ts';
import { describePage, withoutTypes, type Sample } from './samples.ts';

async function twoHosts({ code, folder }: Sample, context: TestContext, ports: string) {
  skipWithoutNamespaces(context, 'dnsmasq', 'setpriv');
  const network = new ContainerNetwork(folder, 'web');
  context.onTestFinished(async () => network.close());
  await network.open();
  writeFileSync(join(folder, 'app.mjs'), withoutTypes(code));
  const HEARSAY_SECRET = randomBytes(32).toString('base64');
  const add = async () => {
    const host = await network.add(0);
    const allowed = ['iif lo', 'ct state established', `tcp dport ${ports}`, `udp dport ${ports}`];
    const rules = [...allowed.map((match) => `${match} accept`), 'drop'];
    await host.namespace.filter(rules, 'input priority 0');
    const start = (env: NodeJS.ProcessEnv, args = ['app.mjs']) => {
      const app = host.start(args, folder, { HEARSAY_SECRET, ...env });
      context.onTestFinished(async () => app.kill());
      return app;
    };
    return { ip: host.ip, start };
  };
  return { network, a: await add(), b: await add() };
}

const MEMBERS = [resolve('dist/cli/main.js'), 'members'];

describePage('docs/guide/deploy.md', {
  'processes:': async (sample, context) => {
    const { a, b } = await twoHosts(sample, context, '7946');
    const env = { HEARSAY_JOIN: `${a.ip},${b.ip}` };
    await a.start(env).line(/^processes: 1$/);
    await b.start(env).line(/^processes: 2$/);
    await a.start(env, MEMBERS).line(new RegExp(`alive +${b.ip}:7946`));
  },
});

describePage('docs/guide/ports.md', {
  NODE_APP_INSTANCE: async (sample, context) => {
    const code = `${sample.code}
      await cluster.topic('up').publish(cluster.self.address);
      cluster.topic('up').on(({ value }) => console.log(value), { replay: true });`;
    const { a, b } = await twoHosts({ ...sample, code }, context, '7946-7949');
    const apps = [a, b].flatMap((host) =>
      ['0', '3'].map((NODE_APP_INSTANCE) => host.start({ HEARSAY_JOIN: 'web', NODE_APP_INSTANCE })),
    );
    for (const address of [a, b].flatMap(({ ip }) => [`${ip}:7946`, `${ip}:7949`])) {
      for (const app of apps) await app.line(new RegExp(`^${address}$`));
    }
  },
});

describePage('docs/recipes/ecs.md', {
  '// app.mjs': async (sample, context) => {
    skipWithout(context, 'postgresql', hasPostgres);
    const { network, a, b } = await twoHosts(sample, context, '7946');
    const postgres = await PostgresServer.create({ namespace: network.host });
    context.onTestFinished(async () => postgres.remove());
    const env = {
      HEARSAY_CLUSTER: 'shop',
      HEARSAY_REFEREE: `postgres://postgres@${BRIDGE_IP}:${postgres.port}/postgres`,
      ECS_CONTAINER_METADATA_URI_V4: 'set',
    };
    const first = a.start(env);
    await first.line(/^this task imports$/);
    const second = b.start(env);
    await second.line(new RegExp(`^${b.ip}:7946 is one of 2$`));
    const command = a.start(env, MEMBERS);
    await command.line(new RegExp(`alive +${b.ip}:7946`));
    const probe =
      "fetch('http://127.0.0.1:3000/v1/health/ready').then((r) => console.log(r.status))";
    await b.start({}, ['-e', probe]).line(/200/);
    expect(second.lines).not.toContain('this task imports');

    await first.kill('SIGTERM');
    expect(await first.ended()).toBe(0);
    await second.line(/^this task imports$/);
  },
});

describePage('docs/recipes/pm2.md', {
  '// app.mjs': 'test/recipes/pm2.long.test.ts',
  '// ecosystem.config.cjs': 'test/recipes/pm2.long.test.ts',
});
