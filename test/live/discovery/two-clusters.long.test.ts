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

/** Returns the warnings of the second process, which runs to its end beside the first. */
async function warningsOf(first: Start, second: Start, context: TestContext): Promise<string[]> {
  const base = fs.mkdtempSync(join(top, 'p'));
  for (const folder of ['shop', 'shop/dist', 'other']) {
    fs.mkdirSync(join(base, folder));
    fs.writeFileSync(join(base, folder, 'package.json'), '{"name":"shop"}');
    fs.writeFileSync(join(base, folder, 'main.mjs'), SCRIPT);
  }
  const start = async ({ folder = 'shop', env, nodes = [{}] }: Start): Promise<AppProcess> => {
    const app = new AppProcess([join(folder, 'main.mjs'), JSON.stringify(nodes)], {
      cwd: base,
      env: { ...oneMachineEnv(base), HEARSAY_HOME: 'h', ...env },
    });
    context.onTestFinished(async () => app.kill());
    await app.line(/^joined/);
    return app;
  };
  await start(first);
  const app = await start(second);
  app.child.stdin.end();
  context.expect(await app.ended()).toBe(0);
  return app.lines.filter((line) => line.includes('HearsayWarning'));
}

const PRODUCTION = { NODE_ENV: 'production' };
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
  ['a script without the variables', SERVER, {}, /HEARSAY_CLUSTER: set it to web/],
  ['a script without the seeds', WITH_SEEDS, {}, /through a function.*HEARSAY_JOIN/],
  ['a server with seeds', {}, WITH_SEEDS, /on this machine.*HEARSAY_JOIN/],
])('%s gives one warning', async ([, first, second, text], context) => {
  const warnings = await warningsOf(first, second, context);
  context.expect(warnings).toEqual([context.expect.stringMatching(text)]);
});

test.concurrent.for<[string, Start, Start]>([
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
