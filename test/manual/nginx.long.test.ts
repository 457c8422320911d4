/** The lines that the nginx recipe writes. `test/kernel/` runs the whole site. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Agents } from '../agent/agents.ts';
import { nginxConfig, recipeBlock } from '../kernel/nginx-site.ts';
import { skipWithout } from '../support/required-tool.ts';

const agents = new Agents();
const { folder } = agents;

test('nginx accepts the list, whatever the members offer', async (context) => {
  for (const tool of ['jq', 'nginx']) skipWithout(context, tool);
  writeFileSync(join(folder, 'update-upstream.sh'), recipeBlock('#!/bin/sh'), { mode: 0o755 });
  writeFileSync(join(folder, 'nginx'), '#!/bin/sh\ncp upstream.conf loaded', { mode: 0o755 });
  writeFileSync(join(folder, 'nginx.conf'), nginxConfig().replace('8080', `unix:${folder}/http`));
  const expectList = async (lines: string[]): Promise<void> => {
    const file = join(folder, 'loaded');
    await expect
      .poll(() => existsSync(file) && readFileSync(file, 'utf8').trim().split('\n').sort(), WAIT)
      .toEqual(lines);
    execFileSync('nginx', ['-tq', '-e', 'stderr', '-p', folder, '-c', 'nginx.conf']);
  };

  const hostile = '"; }\nserver { listen 1; } # $(false) \\';
  const services = [
    { port: 1, tags: { [hostile]: hostile } },
    { port: 2, host: '::1', weight: 0.25 },
    { port: 3, host: '::ffff:127.0.0.1', weight: 1e-9 },
    { port: 4, weight: Number.MAX_SAFE_INTEGER },
    { port: 5, weight: 0 },
    { port: 6, name: 'other' },
    ...['999.0.0.1', '1.2.3', ':::', '1::2::3', 'unix', '-', 'web.invalid'].map((host) => ({
      port: 7,
      host,
    })),
  ].map((service) => ({ name: 'web', ...service }));
  const web = await agents.start({ name: 'web; }', transport: 'tcp', services });
  const on = { 'service-changed': `cd ${folder} && PATH=.:$PATH ./update-upstream.sh` };
  await agents.start({ name: 'lb', seeds: [web.address], on });
  await expectList([
    'server 127.0.0.1:1 weight=100;',
    'server 127.0.0.1:4 weight=1000000;',
    'server [::1]:2 weight=25;',
    'server [::ffff:127.0.0.1]:3 weight=1;',
  ]);
  await web.agent.cluster.leave();
  await expectList(['server 127.0.0.1:1 down;']);
});

const WAIT = { timeout: 30_000 };
