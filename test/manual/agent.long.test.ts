/** Types the commands of the page in a network namespace, where their ports are free. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect } from 'vitest';
import { expectSoon } from '../adapters/web-servers.ts';
import { skipWithoutNamespaces } from '../kernel/kernel-lab.ts';
import { Namespace } from '../kernel/namespace.ts';
import { ownHomeEnv } from '../support/own-home.ts';
import { temporaryFolder } from '../support/temporary-folder.ts';
import { describePage, withoutTypes } from './samples.ts';

const PAGE = 'docs/guide/agent.md';
const home = temporaryFolder();
const PROGRAMS: Record<string, string[]> = {
  hearsay: [process.execPath, resolve('dist/cli/main.js')],
  node: [process.execPath],
};

describePage(PAGE, {
  'first-cluster.mts': async ({ code, folder }, context) => {
    skipWithoutNamespaces(context, 'curl', 'setpriv');
    const namespace = new Namespace();
    context.onTestFinished(async () => namespace.close());
    await namespace.created();
    await namespace.sh('ip link set lo up');
    const commands = readFileSync(PAGE, 'utf8').match(/(?<=^|^\$ )(hearsay|node|curl) .*/gm)!;
    const env = { ...ownHomeEnv(home), XDG_RUNTIME_DIR: home, no_proxy: '*' };
    let token = '';
    const type = (text: string) => {
      const [name = '', ...args] = commands
        .find((line) => line.includes(text))!
        .replace('"$TOKEN"', token)
        .replaceAll("'", '')
        .replace('.mts', '.mjs')
        .split(' ');
      const app = namespace.start([...(PROGRAMS[name] ?? [name]), ...args], { cwd: folder, env });
      context.onTestFinished(async () => app.kill());
      return app;
    };
    const a = type('agent --name a');
    await a.line(/is up at/);
    const assignment = /^TOKEN=.*/m.exec(readFileSync(PAGE, 'utf8'))![0];
    [token] = await namespace.start(['sh', '-c', `${assignment}; echo $TOKEN`], { env }).line(/.+/);
    const [b, c] = [type('agent --name b'), type('agent --name c')];
    for (const agent of [b, c]) await agent.line(/is up at/);

    for (const text of ['map set', 'deploys v7']) expect(await type(text).ended()).toBe(0);
    await expectSoon(async () => type('map get').line(/hello/)).toBeTruthy();
    const follower = type('--follow');
    await follower.line(/v7/);
    type('/v1/topics');
    await follower.line(/v8/);
    await type('/v1/members').line(/"name":"c"/);
    await type('/v1/map').line(/hello/);
    writeFileSync(join(folder, 'first-cluster.mjs'), withoutTypes(code));
    await type('first-cluster.mts').line(/^b .*db/);

    await b.kill();
    await a.line(/member b .* failed/);
    type('hearsay leave');
    await a.line(/member c .* left/);
  },
});
