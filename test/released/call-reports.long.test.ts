/** Looks at the calls of a cluster in which some members run the last release. */
import { expect, test } from 'vitest';
import { SILENT } from '../../src/core/logger.ts';
import { drawSecret } from '../../src/live/net/secret.ts';
import { Agents } from '../agent/agents.ts';
import { Program } from '../support/program.ts';
import { releasedProgram } from './required-release.ts';

const now = new Program();
const released = releasedProgram();
const agents = new Agents();

test('a member of the last release reports its calls', async () => {
  const secret = drawSecret();
  const old = await released.agent('old', ['--secret', secret]);
  const { agent, client } = await agents.start({
    name: 'new',
    seeds: [old.address],
    secret,
    logger: SILENT,
  });
  agent.cluster.services.serve('think', () => {});
  const report = { unanswered: [], skills: [{ name: 'think', instances: [{ member: 'new' }] }] };
  await expect.poll(() => client.calls()).toMatchObject(report);
  await expect.poll(() => client.status()).toMatchObject({ verdict: 'ok', unanswered: [] });
});

test('the commands show the services and calls of its daemon', async () => {
  const { socket } = await released.agent('old');
  for (const command of ['services', 'calls'])
    expect(now.run([command, '--socket', socket])).toMatchObject({ code: 0, error: '' });
});
