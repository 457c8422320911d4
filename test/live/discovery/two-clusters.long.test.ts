/** Two real processes of one project that land in different clusters. */
import fs from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'vitest';
import { AppProcess } from '../../support/app-process.ts';
import { root } from '../../support/ensure-built.ts';
import { oneMachineEnv } from '../../support/own-home.ts';
import { skipWithout } from '../../support/required-tool.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const top = fs.realpathSync(temporaryFolder());
/** Its argument has the options of each node. It leaves when its input ends. */
const SCRIPT = `
import { joinCluster } from '${root}dist/bundle/entries/hearsay.js';
const all = JSON.parse(process.argv[2]);
const nodes = [];
for (const { seeds, ...options } of all) {
  const network = seeds && { seeds: () => [], bind: '127.0.0.1:0' };
  nodes.push(await joinCluster({ ...options, ...network }));
}
console.log('joined');
process.stdin.resume().on('end', () => nodes.map((node) => node.leave()));`;

interface Start {
  readonly folder?: string;
  readonly env?: NodeJS.ProcessEnv;
  readonly nodes?: readonly object[];
}

/** Starts the processes one after another. The last one runs to its end beside the others. */
async function runBeside(running: readonly Start[], last: Start, context: TestContext) {
  const base = fs.mkdtempSync(join(top, 'p'));
  for (const folder of ['shop', 'shop/dist', 'other', 'shop-1.2', 'shop-1.3']) {
    fs.mkdirSync(join(base, folder));
    fs.writeFileSync(join(base, folder, 'package.json'), '{"name":"shop"}');
    fs.writeFileSync(join(base, folder, 'main.mjs'), SCRIPT);
  }
  const start = ({ folder = 'shop', env, nodes = [{}] }: Start): AppProcess => {
    const app = new AppProcess([join(folder, 'main.mjs'), JSON.stringify(nodes)], {
      cwd: base,
      env: { ...oneMachineEnv(base), HEARSAY_HOME: 'h', ...env },
    });
    context.onTestFinished(async () => app.kill());
    return app;
  };
  for (const each of running) await start(each).line(/^joined/);
  const app = start(last);
  app.child.stdin.end();
  return { code: await app.ended(), lines: app.lines };
}

async function warningsOf(first: Start, second: Start, context: TestContext): Promise<string[]> {
  const { code, lines } = await runBeside([first], second, context);
  context.expect(code).toBe(0);
  return lines.filter((line) => line.includes('HearsayWarning'));
}

const PRODUCTION = { NODE_ENV: 'production' };
const STAGING = { NODE_ENV: 'staging' };
const GUEST = { nodes: [{ guest: true }] };
const SERVER = { env: { ...PRODUCTION, HEARSAY_CLUSTER: 'web' } };
const WITH_SEEDS = { nodes: [{ seeds: true }] };
const TWO_NODES = { nodes: [{}, { cluster: 'second' }] };

test.concurrent.for<[string, Start, Start, RegExp]>([
  [
    'a copied package.json',
    { folder: 'shop/dist' },
    {},
    /dist has its own package.*HEARSAY_CLUSTER/,
  ],
  [
    'a worker without the cluster name',
    SERVER,
    { env: PRODUCTION },
    /HEARSAY_CLUSTER: set it to web/,
  ],
  ['another explicit NODE_ENV', { env: PRODUCTION }, { env: STAGING }, /NODE_ENV=production/],
  ['a script without the seeds', WITH_SEEDS, {}, /through a function.*HEARSAY_JOIN/],
  ['a server with seeds', {}, WITH_SEEDS, /on this machine.*HEARSAY_JOIN/],
])('%s gives one warning', async ([, first, second, text], context) => {
  const warnings = await warningsOf(first, second, context);
  context.expect(warnings).toEqual([context.expect.stringMatching(text)]);
});

test.concurrent.for<[string, Start, Start, RegExp]>([
  ['a script without NODE_ENV', { env: PRODUCTION }, {}, /NODE_ENV=production/],
  ['a script without the variables', SERVER, {}, /HEARSAY_CLUSTER: set it to web/],
  ['a guest with another NODE_ENV', { env: PRODUCTION }, { ...GUEST, env: STAGING }, /NODE_ENV=/],
  [
    'a release in a sibling folder',
    { folder: 'shop-1.2', env: PRODUCTION },
    { folder: 'shop-1.3', env: PRODUCTION },
    /symlink named current/,
  ],
])('%s refuses to start', async ([, first, second, text], context) => {
  const { code, lines } = await runBeside([first], second, context);
  context.expect([code, lines.includes('joined')]).toEqual([1, false]);
  context.expect(lines.join('\n')).toMatch(text);
});

test.concurrent('a guest joins its own server beside another NODE_ENV', async (context) => {
  const servers = [{ env: PRODUCTION }, { env: STAGING }];
  const { code } = await runBeside(servers, { ...GUEST, env: STAGING }, context);
  context.expect(code).toBe(0);
});

test.concurrent.for<[string, Start, Start]>([
  ['HEARSAY_APART beside production', { env: PRODUCTION }, { env: { HEARSAY_APART: '1' } }],
  ['another checkout', { folder: 'other' }, {}],
  ['a test', { folder: 'shop/dist', env: { NODE_ENV: 'test' } }, {}],
  ['HEARSAY_APART in the other', { folder: 'shop/dist', env: { HEARSAY_APART: '1' } }, {}],
  ['two given names', SERVER, { nodes: [{ cluster: 'jobs' }] }],
  ['a named cluster beside production', { env: PRODUCTION }, { nodes: [{ cluster: 'mine' }] }],
  ['two nodes in each process', TWO_NODES, TWO_NODES],
])('%s gives no warning', async ([, first, second], context) => {
  context.expect(await warningsOf(first, second, context)).toEqual([]);
});

test.concurrent.for([
  { TMPDIR: '/elsewhere', count: 1 },
  { TMPDIR: '/tmp', count: 0 },
])('another home gives $count warnings if $TMPDIR is temporary', async (row, context) => {
  skipWithout(context, '/proc/net/unix', fs.existsSync);
  // The kernel shows the home of a process only if its path is short enough for a socket.
  const home = fs.mkdtempSync('/tmp/hearsay-test-');
  context.onTestFinished(() => fs.rmSync(home, { recursive: true }));
  const second = { env: { HEARSAY_HOME: 'i', TMPDIR: row.TMPDIR } };
  const warnings = await warningsOf(
    { env: { ...PRODUCTION, HEARSAY_HOME: home } },
    second,
    context,
  );
  context.expect(warnings.filter((text) => text.includes('HEARSAY_HOME'))).toHaveLength(row.count);
});
