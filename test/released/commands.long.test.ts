/** The commands of the last release with the agent of this build, and the other way round. */
import { once } from 'node:events';
import { expect, test, vi } from 'vitest';
import { drawSecret, drawSecretBeside, parseSecret } from '../../src/live/net/secret.ts';
import { firstLine, Program } from '../support/program.ts';
import { releasedProgram } from './required-release.ts';

const now = new Program();
const released = releasedProgram();

/** Each command with a part of its output. */
const COMMANDS = [
  ['members --all', /a +alive.*\n.*b +alive/],
  ['members b', /(joined|first seen) at/],
  ['info', /running/],
  ['tags role=db', /role=db/],
  ['set load 0.5', /^/],
  ['get load', /0\.5/],
  ['map set rate 100', /^/],
  ['map get', /rate.*100/],
  ['event deploys v2 --trace', /^/],
  ['trace', /deploys/],
  ['query info', /members/],
  ['impair --delay 1ms', /1 ms/],
  ['watch', /load.*0\.5/],
  ['event deploys --follow --replay', /v2/],
  ['map delete rate', /^/],
] as const;
/** Signs of a field that a command expects and the agent lacks. */
const GARBAGE = /undefined|NaN|\[object /;

test.for([
  { name: 'its commands work with this agent', program: released, agents: now },
  { name: 'these commands work with its agent', program: now, agents: released },
])('$name', async ({ program, agents }) => {
  const first = drawSecret();
  const second = drawSecretBeside([parseSecret(first)]);
  const secret = ['--secret', first];
  const [a, b] = await Promise.all([agents.agent('a', secret), agents.agent('b', secret)]);
  const run = async (command: string): Promise<string> => {
    const args = [...command.split(' '), '--socket', a.socket];
    if (/watch|follow/.test(command)) return firstLine(program.spawn(args));
    const { code, error, out } = program.run(args);
    expect(code, `${command}: ${error}`).toBe(0);
    expect(`${command}: ${out}${error}`).not.toMatch(GARBAGE);
    return out;
  };
  await run(`join ${b.address}`);
  for (const [command, part] of COMMANDS) expect(await run(command)).toMatch(part);
  expect(await run('status')).toMatch(/^✓ .*2 members/);
  await watchEviction(program, a.socket, async () => run('evict b'));
  const [old] = JSON.parse(await run('keys list --json')) as [{ fingerprint: string }];
  const added = JSON.parse(await run(`keys add ${second} --json`)) as typeof old;
  await run(`keys use ${added.fingerprint}`);
  await run(`keys remove ${old.fingerprint}`);
  await run('leave');
  expect(await a.ended).toBe(0);
});

async function watchEviction(
  program: Program,
  socket: string,
  evict: () => Promise<unknown>,
): Promise<void> {
  const { stdout } = program.spawn(['members', '--watch', '--socket', socket]);
  let out = '';
  await once(
    stdout.on('data', (part) => (out += String(part))),
    'data',
  );
  await evict();
  await vi.waitFor(() => expect(out).toMatch(/ b .*no longer listed/), 60_000);
  expect(out).not.toMatch(GARBAGE);
}

test('an unknown round trip is null for this program', async () => {
  const { socket } = await now.agent('a');
  const { out } = now.run(['members', '--json', '--socket', socket]);
  expect(JSON.parse(out)).toMatchObject([{ rttMs: null }]);
});
