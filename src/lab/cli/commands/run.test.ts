import { readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { expect, onTestFinished, test } from 'vitest';
import { completeSettings } from '../../playground/settings.ts';
import { PlaygroundRun } from '../../playground/run.ts';
import { hearsay, scratch } from '../../../../test/support/sim-command.ts';

test('show prints how an event reached each node', async () => {
  const file = scratch()(
    'scenario.yaml',
    `
nodes: 4
timeline: [{ atMs: 10s, command: publish, node: n1, argument: '=hello' }]
untilMs: 20s
`,
  );
  const { out } = await hearsay('sim', 'show', file, '--event', '1');
  expect(out).toMatch(
    /^Event 1, published by n1 at 10.0 s\n\nafter, ms +node +from +hops +copies\n/,
  );
  expect(out.match(/^ *\d+\.\d +n[023] +n\d +\d +\d+$/gm)).toHaveLength(3);
});

test('run measures a scenario with several seeds', async () => {
  const file = scratch()(
    'scenario.yaml',
    `
title: One crash
nodes: 6
timeline:
  - { atMs: 10s, type: crash, node: n2 }
untilMs: 30s
checks: [{ type: completeness, boundMs: 15s }]
`,
  );
  const table = file.replace('yaml', 'csv');
  const { out } = await hearsay('sim', 'run', file, '--runs', '2', '--seed', '7', '--csv', table);
  expect(out).toMatch(/^One crash\nhearsay, 6 nodes, 1 fault, 30 s\n\nmeasure +mean +±/);
  expect(out).toMatch(/\ncrash known to 90 %, ms +\d+ +\d+ +- +\d+ +\d+ +\d+ +2\n/);
  expect(out).toMatch(/\nseeds 7–8\n0 violations\nChecked: completeness. Faults: crash.\n/);
  expect(Math.max(...out.split('\n').map((line) => line.length))).toBeLessThanOrEqual(80);
  expect(process.exitCode).toBeUndefined();
  const lines = readFileSync(table, 'utf8').trimEnd().split('\n');
  expect(lines[0]).toMatch(/^seed,.*startKnown50Ms,.*,violations,traceHash/);
  expect(lines).toHaveLength(3);
  const json = (await hearsay('sim', 'run', file, '--runs', '1', '--nodes', '4', '--json')).out;
  expect(JSON.parse(json)).toMatchObject([{ seed: 1, violations: [] }]);
});

test('run prints the trace hash of an exported playground run', async () => {
  const run = new PlaygroundRun(completeSettings({ nodes: 30, loss: 0.2 }));
  run.advanceTo(300);
  run.act({ type: 'crash', nodes: [4, 5, 6] });
  run.advanceTo(2000);
  const file = scratch()('scenario.yaml', JSON.stringify(run.scenarioFile(2000)));
  const { out } = await hearsay('sim', 'run', file, '--runs', '1');
  expect(out).toContain(`\nseed 1, trace ${run.traceHash}\nNo checks were requested`);
  expect(out).toMatch(/^Rumor, 30 nodes, .*\n\nmeasure +value\n[^]+\nevent known to 50 %, ms +\d/);
  const json = (await hearsay('sim', 'run', file, '--runs', '1', '--json')).out;
  expect(JSON.parse(json)).toMatchObject([{ traceHash: run.traceHash }]);
});

test('run ends with exit code 1 if a check is violated', async () => {
  const crash = 'timeline: [{ atMs: 10s, type: crash, node: n2 }]';
  const checks = 'checks: [{ type: completeness, boundMs: 1ms }]';
  const file = scratch()('scenario.yaml', `nodes: 3\ndesign: heartbeat\n${crash}\n${checks}\n`);
  const { out } = await hearsay('sim', 'run', file, '--runs', '1');
  expect(out).toMatch(/\n4 violations\nseed 1, \d+ ms: violation of completeness at n0: /);
  expect(process.exitCode).toBe(1);
});

test('churn is answered with the errors of the lists, and a warning if it is short', async () => {
  const text = (forMs: string) => `design: heartbeat
nodes: 10
start: converged
timeline: [{ atMs: 0, type: churn, rate: 5%/s, forMs: ${forMs} }]`;
  const outOf = async (forMs: string): Promise<string> => {
    const file = scratch()('churn.yaml', text(forMs));
    const { out } = await hearsay('sim', 'run', file, '--runs', '1', '--workers', '1');
    return out.replaceAll(/\s+/g, ' ');
  };
  const short = await outOf('10s');
  expect(short).toMatch(/10 nodes, 5 faults.*lacked \d\.\d+ live .* \d\.\d+ dead ones/);
  expect(short).toContain('let the churn run longer');
  expect(await outOf('120s')).not.toContain('let the churn run longer');
});

test('a missing example names the one in the installed package', async () => {
  const folder = process.cwd();
  onTestFinished(() => process.chdir(folder));
  process.chdir(tmpdir());
  const { error } = await hearsay('sim', 'run', 'examples/scenarios/churn.yaml');
  const [, path = ''] = /: use (.*)/.exec(error) ?? [];
  expect(readFileSync(path, 'utf8')).toMatch(/^nodes:/m);
});

test('errors in a scenario have line and column', async () => {
  const refusal = async (text: string, ...flags: string[]): Promise<string> => {
    const file = scratch()('scenario.yaml', text);
    const { code, error } = await hearsay('sim', 'run', file, ...flags);
    expect(code).toBe(2);
    return error.replace(`error: file: ${file}:`, '').trimEnd();
  };
  expect(await refusal('nodes: 5\ntimelin: []\n')).toBe(
    '2:1: unknown field `timelin`: did you mean `timeline`?',
  );
  expect(await refusal('nodes: 5\ntimeline:\n  - { atMs: 5s, type: crash, node: n5 }\n')).toBe(
    '3:36: timeline[0].node: there is no node "n5": the nodes are n0 to n4 (5 in total)',
  );
  const crash = 'nodes: 9\ntimeline:\n  - { atMs: 5s, type: crash, node: n5 }\n';
  expect(await refusal(crash, '--nodes', '3')).toMatch(/^3:36: timeline/);
  expect(await refusal('nodes: 5\nconfig:\n  gossipFanuot: 3\n')).toBe(
    '3:17: config.gossipFanuot: did you mean `gossipFanout`?',
  );
  expect(await refusal('nodes: 5\nconfig:\n  gossipFanout: 6\n')).toMatch(
    /^3:17: .* cluster size of 5 nodes$/,
  );
  expect(await refusal('nodes: [{ name: a }]\n', '--nodes', '3')).toMatch(
    /^error: --nodes: the file /,
  );
  expect(await refusal('{"scenario": {"nodes": 0}}')).toMatch(/^1:24: scenario.nodes: /);
});
