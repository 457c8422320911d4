/** Processes that start while the only member with the map has a blocked event loop. */
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, test, type TestContext } from 'vitest';
import { AppProcess } from '../../support/app-process.ts';
import { root } from '../../support/ensure-built.ts';

const SCRIPT = `
import { joinCluster } from '${root}dist/bundle/entries/hearsay.js';
console.log('joins');
const cluster = await joinCluster(JSON.parse(process.argv[1]));
await cluster.synced;
if (!cluster.map.has('owner')) await cluster.map.set('owner', process.pid);
console.log('owner', cluster.map.get('owner'));
`;

async function pausedMember({ onTestFinished }: TestContext) {
  const common = { oneMachine: true, cluster: randomUUID() };
  const start = (options = {}): AppProcess => {
    const argument = JSON.stringify({ ...common, ...options });
    const app = new AppProcess(['--input-type=module', '--eval', SCRIPT, argument]);
    onTestFinished(async () => app.kill());
    return app;
  };
  const first = start();
  await ownerAt(first);
  first.child.kill('SIGSTOP');
  return { first: first.child, start, cluster: common.cluster };
}

async function ownerAt(app: AppProcess): Promise<number> {
  return Number((await app.line(/^owner (\d+)/))[1]);
}

describe.concurrent('beside a member that does not answer', () => {
  test('a new process waits for its map', async (context) => {
    const { first, start } = await pausedMember(context);
    const app = start();
    await app.line(/^joins/);
    await sleep(6000);
    first.kill('SIGCONT');
    expect(await ownerAt(app)).toBe(first.pid);
  });

  test('the join ends with a warning, and `synced` waits longer', async (context) => {
    const { first, start } = await pausedMember(context);
    const apps = [start(), start(), start()];
    for (const app of apps) await app.line(/still syncing/);
    expect(apps.flatMap(({ lines }) => lines).join()).toMatch(
      /127\.0\.0\.1:\d+ is running, but does not/,
    );
    first.kill('SIGCONT');
    for (const app of apps) expect(await ownerAt(app)).toBe(first.pid);
  });

  test('`hearsay members` names it, although the others never knew it', async (context) => {
    const { start, cluster } = await pausedMember(context);
    await ownerAt(start({ startAloneAfterMs: 500 }));
    const env = { HEARSAY_CLUSTER: cluster, HEARSAY_ONE_MACHINE: '1' };
    const command = new AppProcess([`${root}dist/cli/main.js`, 'members', '--app'], { env });
    await command.line(/127\.0\.0\.1:\d+ is running, but does not answer/);
    expect(await command.ended()).toBe(0);
  });

  test('the wait ends with that process', async (context) => {
    const { first, start } = await pausedMember(context);
    const app = start({ joinTimeoutMs: 3000 });
    await app.line(new RegExp(`still syncing.*pid ${first.pid}`));
    first.kill('SIGKILL');
    expect(await ownerAt(app)).toBe(app.child.pid);
  });

  test('`startAloneAfterMs` ends the wait, with a warning', async (context) => {
    const app = (await pausedMember(context)).start({ startAloneAfterMs: 500 });
    expect(await ownerAt(app)).toBe(app.child.pid);
    await app.line(/joined without the cluster's state.*is running, but does not answer/);
  });
});
