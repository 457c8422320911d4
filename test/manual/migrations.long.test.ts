import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { hasPostgres, PostgresServer } from '../adapters/postgres-server.ts';
import { skipWithoutNamespaces } from '../kernel/kernel-lab.ts';
import { BRIDGE_IP, TOOLS } from '../kubernetes/control-plane.ts';
import { KubernetesLab } from '../kubernetes/kubernetes-lab.ts';
import { Machine } from '../recipes/machine.ts';
import type { AppProcess } from '../support/app-process.ts';
import { root } from '../support/ensure-built.ts';
import { skipWithout } from '../support/required-tool.ts';
import { openDatabase } from './database.ts';
import { describePage, sampleWith } from './samples.ts';

const PAGE = 'docs/recipes/migrations.md';

describePage(PAGE, {
  '// migrate.mjs': async (sample, context) => {
    const { db, url } = await openDatabase(context);
    await expectOneToApply([0, 1].map(() => sample.start({ env: { DATABASE_URL: url } })));
    expect((await db.query('SELECT id, email FROM users')).rows).toEqual([]);
  },
});

// The stand-in for the kubelet runs no init container, so the script starts in idle pods.
test('pods take turns before any application runs', { timeout: 300_000 }, async (context) => {
  skipWithoutNamespaces(context, ...TOOLS);
  skipWithout(context, 'postgresql', hasPostgres);
  const machine = new Machine();
  const idle = {
    args: ['-e', 'http.createServer((_, r) => r.end()).listen(3000)'],
    cwd: root,
    env: {},
  };
  const lab = new KubernetesLab(machine.home, machine.history, { 'example/web': idle });
  context.onTestFinished(async () => lab.close().then(async () => machine.close()));
  await lab.open();
  const server = await PostgresServer.create({ namespace: lab.plane.network });
  context.onTestFinished(async () => server.remove());

  const [init, ...others] = readFileSync(PAGE, 'utf8').match(/(?<=```yaml\n).*?(?=```)/gs)!;
  const deployment = readFileSync('examples/app/kubernetes.yaml', 'utf8');
  await lab.apply(deployment + init.replaceAll(/^(?=.)/gm, ' '.repeat(6)));
  for (const text of others)
    await lab.plane.kubectl(
      ['create', '--dry-run=server', '--warnings-as-errors', '-f', '-'],
      text,
    );
  await lab.rolledOut();

  const args = ['--input-type=module', '-e', sampleWith(PAGE, '// migrate.mjs')];
  const env = { DATABASE_URL: `postgres://postgres@${BRIDGE_IP}:${server.port}/postgres` };
  await expectOneToApply(lab.pods.map((pod) => pod.exec(args, env)));
});

async function expectOneToApply(apps: readonly AppProcess[]): Promise<void> {
  for (const app of apps) expect([await app.ended(), app.lines]).toEqual([0, app.lines]);
  const outputs = apps.map(({ lines }) => lines.filter((line) => /^(applied|up) /.test(line)));
  expect(outputs.map((lines) => lines.join(', ')).sort()).toEqual([
    'applied 001-users, applied 002-email, up to date',
    ...apps.slice(1).map(() => 'up to date'),
  ]);
}
