/** Looks at the calls of a cluster in which some members run the last release. */
import { expect, test } from 'vitest';
import { SILENT } from '../../src/core/logger.ts';
import { findings } from '../../src/agent/client/status/findings.ts';
import { drawSecret } from '../../src/live/net/secret.ts';
import { Agents } from '../agent/agents.ts';
import { Program } from '../support/program.ts';
import { releasedProgram } from './required-release.ts';

const now = new Program();
const released = releasedProgram();
const agents = new Agents();

test('a member that cannot report its calls is named, and is no trouble', async () => {
  const secret = drawSecret();
  const old = await released.agent('old', ['--secret', secret]);
  const { agent, client } = await agents.start({
    name: 'new',
    seeds: [old.address],
    secret,
    logger: SILENT,
  });
  agent.cluster.services.serve('think', () => {});
  const unanswered = [{ why: 'old-release', count: 1, names: ['old'] }];
  await expect.poll(() => client.calls()).toMatchObject({ unanswered });
  await expect.poll(() => client.status()).toMatchObject({ verdict: 'ok', unanswered });
  expect(findings(await client.status())).toContainEqual({
    level: 'info',
    text: 'Calls are unknown for 1 member running 0.8: old.',
  });
});

test('the command lists the services of a daemon without figures', async () => {
  const { socket } = await released.agent('old');
  expect(now.run(['services', '--socket', socket])).toMatchObject({ code: 0, error: '' });
  expect(now.run(['calls', '--socket', socket]).error).toContain('upgrade it');
});
