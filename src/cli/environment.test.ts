import { Command } from 'commander';
import { expect, test } from 'vitest';
import { settingVariables, whyUnused } from '../live/discovery/variables.ts';
import { registerAgent } from './commands/agent.ts';
import { registerInfo } from './commands/info.ts';
import { cleanVariables, ignoredVariables } from './environment.ts';

test('an empty variable counts as not set, but not an empty secret', () => {
  const environment = { HEARSAY_JOIN: ' ', HEARSAY_NAME: ' a\n', HEARSAY_SECRET: '', HOME: ' ' };
  cleanVariables(environment);
  expect(environment).toEqual({ HEARSAY_NAME: 'a', HEARSAY_SECRET: '', HOME: ' ' });
});

test('a variable without effect is reported with the right setting', () => {
  const settings = [
    'HEARSAY_JOIN',
    'HEARSAY_JOIN_TIMEOUT',
    'HEARSAY_DATA_DIR',
    'HEARSAY_BIND',
    '--log',
    '--on',
    '--json',
  ];
  const warnings = (environment: NodeJS.ProcessEnv) =>
    ignoredVariables(environment, settings).map((text) =>
      text.replace(/^the variable HEARSAY_(.*) has no effect: /, '$1: '),
    );
  expect(
    warnings({
      HEARSAY_JOIN: 'a',
      HEARSAY_SEEDS: 'a',
      HEARSAY_JION: 'a',
      HEARSAY_DATADIR: 'b',
      HEARSAY_JOIN_TIMEOUT_MS: '5',
      HEARSAY_LOG: 'info',
      HEARSAY_LOG_LEVEL: 'info',
      HEARSAY_ON: 'disk=df',
      HEARSAY_PORT: '7947',
      HEARSAY_REGION: 'eu',
      HOME: '/root',
    }),
  ).toEqual([
    'SEEDS: use HEARSAY_JOIN',
    'JION: use HEARSAY_JOIN',
    'DATADIR: use HEARSAY_DATA_DIR',
    'JOIN_TIMEOUT_MS: use HEARSAY_JOIN_TIMEOUT',
    'LOG: use --log',
    'LOG_LEVEL: use --log',
    'ON: use --on',
    'PORT: use HEARSAY_BIND',
  ]);
});

test('variables that Kubernetes sets for services are not reported', () => {
  const links = {
    HEARSAY_SERVICE_HOST: '10.0.0.1',
    HEARSAY_SERVICE_PORT: '7946',
    HEARSAY_SERVICE_PORT_GOSSIP: '7946',
    HEARSAY_PORT: 'tcp://10.0.0.1:7946',
    HEARSAY_PORT_7946_TCP: 'tcp://10.0.0.1:7946',
    HEARSAY_PORT_7946_TCP_ADDR: '10.0.0.1',
    HEARSAY_JOIN_PORT: 'udp://10.0.0.1:7946', // Of a service called hearsay-join.
  };
  expect(ignoredVariables(links, ['HEARSAY_JOIN'])).toEqual([]);
});

test('the table of variables has those of all flags', () => {
  const program = new Command();
  for (const register of [registerAgent, registerInfo]) register(program);
  const names = program.commands.flatMap(({ options }) => options.flatMap((o) => o.envVar ?? []));
  const variables = Object.fromEntries(names.map((name) => [name, 'x']));
  const reasons = settingVariables(variables).map(
    (name) => whyUnused(name, variables, {}, 'named')?.why,
  );
  expect(names.length).toBeGreaterThan(30);
  expect(
    reasons.filter((why) => !/^only the daemon reads|^this node has a/.test(why ?? '')),
  ).toEqual([]);
});
