import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { once } from 'node:events';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root } from '../support/ensure-built.ts';
import { Program } from '../support/program.ts';
import { skipWithout } from '../support/required-tool.ts';

const program = new Program();
const { folder } = program;
const place = { cwd: folder, env: { PATH: `${folder}:${process.env['PATH']}` } };
const loaded = () =>
  expect.poll(
    () => existsSync(join(folder, 'loaded')) && readFileSync(join(folder, 'loaded'), 'utf8'),
    { timeout: 60_000 },
  );

function writeScripts(): void {
  const scripts = {
    'update-upstream.sh': /#!\/bin\/sh[^`]*/.exec(readFileSync('docs/guide/serf.md', 'utf8'))![0],
    hearsay: `#!/bin/sh\nexec '${process.execPath}' '${root}/dist/cli/main.js' "$@"`,
    nginx: '#!/bin/sh\ncp upstream.conf loaded',
  };
  for (const [name, text] of Object.entries(scripts))
    writeFileSync(join(folder, name), text, { mode: 0o755 });
}

test('the load balancer follows a start, a crash and a restart', async (context) => {
  skipWithout(context, 'jq');
  writeScripts();
  const web = await program.agent('web', ['--tag', 'role=web']);
  const lb = await program.agent(
    'lb',
    ['--join', web.address, '--on', 'member-batch=./update-upstream.sh'],
    place,
  );
  await loaded().toBe('server 127.0.0.1:8080;\n');
  web.child.kill('SIGKILL');
  await loaded().toBe('server 127.0.0.1:8080 down;\n');
  await program.agent('web', ['--tag', 'role=web', '--join', lb.address]);
  await loaded().toBe('server 127.0.0.1:8080;\n');
});

test('the load balancer lists a TCP member, and keeps it while cut off', async (context) => {
  skipWithout(context, 'jq');
  writeScripts();
  const [list, flag] = ['server 127.0.0.1:8080;\n', join(folder, 'cut-off')];
  const flags = ['--preset', 'local'];
  const web = await program.agent('web', [...flags, '--tag', 'role=web', '--transport', 'tcp']);
  const hook = 'member-batch=./update-upstream.sh && echo $HEARSAY_CUT_OFF >cut-off';
  await program.agent('lb', [...flags, '--join', web.address, '--on', hook], place);
  const lastFlag = () =>
    expect.poll(() => existsSync(flag) && readFileSync(flag, 'utf8'), { timeout: 60_000 });
  await lastFlag().toBe('0\n');
  await loaded().toBe(list);
  expect(program.run(['impair', '--name', 'lb', '--cut', '127.0.0.1']).code).toBe(0);
  await lastFlag().toBe('1\n');
  await loaded().toBe(list);
});

test.each([
  ['user:deploy', 'use event:deploy'],
  ['query:load', 'use load'],
])('a hook for %s gets a warning', async (name, advice) => {
  const { child } = await program.agent('a', ['--on', `${name}=true`]);
  expect(String(await once(child.stderr, 'data'))).toContain(advice);
});
