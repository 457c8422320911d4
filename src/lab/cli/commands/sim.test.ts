import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Command, CommanderError } from 'commander';
import { expect, onTestFinished, test, vi } from 'vitest';
import {
  converge,
  detect,
  rumor,
  SCENARIO_DESIGNS,
  SYNC_STRATEGIES,
  SyncTrial,
} from '../../../entries/lab.ts';
import { completeSettings } from '../../playground/settings.ts';
import { PlaygroundRun } from '../../playground/run.ts';
import { parseScenario, recordReplay, runScenario, type Scenario } from '../../../entries/sim.ts';
import type { ConvergeResult } from '../../membership/converge.ts';
import { loadSim } from './sim.ts';
import { DESIGN_OPTIONS } from '../../systems/design-options.ts';
import { SYSTEM_NAMES, type SystemKey } from '../../systems/system-names.ts';

const registerSim = await loadSim();

interface Result {
  readonly out: string;
  readonly error: string;
  readonly code: number;
}

/** Runs `hearsay …`; what it printed, and the error line and code it ended with. */
async function hearsay(...words: string[]): Promise<Result> {
  let out = '';
  let error = '';
  const write = vi.spyOn(process.stdout, 'write').mockImplementation((text) => {
    out += String(text);
    return true;
  });
  const writeError = vi.spyOn(process.stderr, 'write').mockImplementation((text) => {
    error += String(text);
    return true;
  });
  const program = new Command('hearsay')
    .exitOverride()
    .configureOutput({ writeOut: (text) => (out += text), writeErr: (text) => (error += text) });
  registerSim(program);
  try {
    await program.parseAsync(words, { from: 'user' });
    return { out, error, code: 0 };
  } catch (thrown) {
    if (!(thrown instanceof CommanderError)) throw thrown;
    return { out, error, code: thrown.exitCode };
  } finally {
    write.mockRestore();
    writeError.mockRestore();
  }
}

test('converge --json prints one object, with --runs an array', async () => {
  const options = { design: 'heartbeat', nodes: 10, fanout: 2, loss: 0.1 } as const;
  const flags = 'sim converge --nodes 10 --fanout 2 --loss 0.1 --seed 3 --json'.split(' ');
  const one = converge({ ...options, seed: 3 });
  expect(JSON.parse((await hearsay(...flags)).out)).toEqual(one);
  const { out } = await hearsay(...flags, '--runs', '2');
  expect(JSON.parse(out)).toEqual([one, converge({ ...options, seed: 4 })]);
});

test('detect --json prints the documented fields', async () => {
  const { out } = await hearsay(
    ...'sim detect --design hearsay --nodes 10 --power-off --json'.split(' '),
  );
  const result: object = JSON.parse(out);
  expect(result).toEqual(
    detect({ design: 'hearsay', nodes: 10, crash: 1, powerOff: true, loss: 0, seed: 1 }),
  );
  expect(Object.keys(result).join(' ')).toBe(
    'design nodes crash loss seed firstSuspectedMs firstDeadMs allDeadMs falseSuspicions ' +
      'falseDeaths falseSuspicionViews falseDeathViews messagesPerNodePerSecond ' +
      'bytesPerNodePerSecond events traceHash',
  );
});

test('sync --json prints the documented fields and the CPU time', async () => {
  const flags = 'sim sync --strategy rateless --facts 300 --differences 20 --seed 3 --json';
  const { cpuMs, ...result } = JSON.parse((await hearsay(...flags.split(' '))).out);
  const trial = new SyncTrial({ facts: 300, differences: 20, seed: 3 });
  expect(result).toEqual(trial.run({ strategy: 'rateless' }));
  expect(cpuMs).toBeGreaterThan(0);
  expect(Object.keys(result).join(' ')).toBe(
    'strategy mode facts differences owners seed bytes factBytes messages roundTrips symbols ' +
      'complete',
  );
  const runs = JSON.parse((await hearsay(...flags.split(' '), '--runs', '2')).out);
  expect(runs.map(({ seed }: { seed: number }) => seed)).toEqual([3, 4]);
});

test('sync compares all strategies and names the cheapest by number of differences', async () => {
  const { out } = await hearsay(...'sim sync --facts 200 --differences 4'.split(' '));
  for (const strategy of SYNC_STRATEGIES) expect(out).toContain(`\n${strategy} `);
  expect(out).toMatch(/Fewest bytes: rateless from 0/);
});

test('the advice of sync holds for the given number of differences', async () => {
  const { out } = await hearsay(...'sim sync --facts 1000 --differences 80'.split(' '));
  expect(out).toContain('three-way from 80 differences');
});

test('sync rejects contradicting options', async () => {
  const refused = (flags: string) => hearsay(...`sim sync ${flags}`.split(' '));
  expect(await refused('--facts 10 --differences 21')).toMatchObject({ code: 2, out: '' });
  const { code, error } = await refused('--strategy digest --mode push');
  expect([code, error]).toEqual([2, expect.stringMatching(/--mode: digest .*push-pull/)]);
});

test('rumor --json prints the documented fields over all runs', async () => {
  const flags = '--mode push --fanout 2 --stop feedback-counter --k 2 --nodes 50 --runs 5 --seed 3';
  const result: object = JSON.parse((await hearsay(...`sim rumor ${flags} --json`.split(' '))).out);
  expect(result).toEqual(
    rumor({
      mode: 'push',
      fanout: 2,
      stop: 'feedback-counter',
      k: 2,
      nodes: 50,
      runs: 5,
      seed: 3,
    }),
  );
  expect(Object.keys(result).join(' ')).toBe(
    'mode fanout stop k nodes loss latency runs roundsMean roundsSd roundsMax residueMean ' +
      'messagesPerNodeMean lastToldMean',
  );
});

test('rumor prints measured values, theory and a curve', async () => {
  const { out } = await hearsay(...'sim rumor --nodes 100 --runs 20 --seed 7'.split(' '));
  expect(out).toMatch(/^push with fanout 1, stop rule none, 100 nodes, 20 runs\n\nmeasure +mean/);
  expect(out).toMatch(/\nrounds until all know +1[0-9.]+ +[0-9.]+ +[0-9.]+ +11.25\n/);
  expect(out).toMatch(/\nNodes reached, by round: +▁.*█\n\n.* 100 % .*\n\nseeds 7–26\n$/);
  const mongering = await hearsay(
    ...'sim rumor --stop infect-and-die --fanout 2 --runs 5'.split(' '),
  );
  expect(mongering.out).toMatch(/\nresidue: nodes not reached +0\.[0-9]+ .* 0.20319\n/);
  expect(mongering.out).toContain('Theory for residue: s = e^(−2(1−s))\n');
  const lossy = await hearsay(...'sim rumor --fanout 3 --loss 0.1 --runs 5'.split(' '));
  expect(lossy.out).toContain(', 1000 nodes, loss 0.1, 5 runs\n');
  expect(lossy.out).toContain('Theory for rounds: log3.7 n + ln n / 2.7, plus a constant\n');
});

test('rumor says if latency leads out of the theory', async () => {
  const rumorWith = async (flags: string) =>
    (await hearsay(...`sim rumor --nodes 50 --runs 3 ${flags}`.split(' '))).out;
  const slow = await rumorWith('--mode push-pull --latency 0.1..0.6');
  expect(slow).toContain(', 50 nodes, latency 0.1 to 0.6 rounds, 3 runs\n');
  expect(slow).toContain('\nNo theory for rounds: messages take longer than a round\n');
  expect(await rumorWith('--latency 0.6')).toContain('\nTheory for rounds: log2 n + ln n');
});

test('rumor refuses a run that needs more memory than there is', async () => {
  vi.spyOn(process, 'availableMemory').mockReturnValue(5e8);
  onTestFinished(() => void vi.restoreAllMocks());
  const flags = 'sim rumor --nodes 100000 --fanout 1000 --latency 0.1..0.5 --runs 1';
  const { code, error } = await hearsay(...flags.split(' '));
  const why = 'this run needs 0.8 GB of memory, 0.5 GB are free';
  expect([code, error]).toEqual([2, `error: --nodes: ${why}\n`]);
});

test('rumor ignores --k for a rule without a parameter', async () => {
  const plain = 'sim rumor --nodes 20 --runs 3 --json'.split(' ');
  const { out } = await hearsay(...plain);
  const error = expect.stringContaining('--k');
  expect(await hearsay(...plain, '--k', '3')).toEqual({ code: 0, out, error });
});

test('rumor --references compares each published value', async () => {
  const { out } = await hearsay(...'sim rumor --references --runs 2 --json'.split(' '));
  const rows = JSON.parse(out) as { agrees: boolean; measure: string; k: number | null }[];
  expect(rows).toHaveLength(20 + 4 * 2 + 10 * 3);
  expect(process.exitCode ?? 0).toBe(rows.every(({ agrees }) => agrees) ? 0 : 1);
});

test('--lang zh prints an aligned Chinese table, and the same JSON', async () => {
  const flags = 'sim converge --nodes 9 --runs 2'.split(' ');
  const { out } = await hearsay(...flags, '--lang', 'zh');
  expect(out).toContain('所有节点互相认识所需的时间');
  expect(out).toContain('\n节点数  fanout  轮数  ');
  expect(out).toMatch(/\n {5}9 {7}3 {3}\d\.\d {2}/);
  const json = await hearsay(...flags, '--lang', 'zh', '--json');
  expect(json).toEqual(await hearsay(...flags, '--json'));
});

test('detect prints a table', async () => {
  const { out } = await hearsay(...'sim detect --nodes 10 --runs 2'.split(' '));
  expect(out).toMatch(/^This is .*\nTextbook, 10 nodes, 1 crashed, loss 0 %\n\nmeasure +mean +±/);
  expect(out).toMatch(/\nlisted as dead by all, ms +\d+ +\d+ +\d+ +\d+ +\d+ +2\n/);
  expect(out).toMatch(/\nseeds 1–2\n$/);
});

test('converge without options prints a table, and --csv writes each run', async () => {
  const file = join(folder(), 'table.csv');
  const flags = ['--mode', 'push', '--runs', '1', '--csv', file];
  const { out } = await hearsay('sim', 'converge', ...flags);
  const rows = out.split('\n').filter((line) => /^ *\d+ +\d/.test(line));
  expect(rows).toHaveLength(8 * 3); // Sizes and loss rates.
  expect(Math.max(...out.split('\n').map((line) => line.length))).toBeLessThanOrEqual(80);
  const lines = readFileSync(file, 'utf8').trimEnd().split('\n');
  expect(lines[0]).toMatch(/^design,mode,nodes,fanout,loss,seed,converged,rounds,timeMs,/);
  expect(lines).toHaveLength(1 + 8 * 3 * 4);
});

function folder(): string {
  const path = mkdtempSync(join(tmpdir(), 'hearsay-'));
  onTestFinished(() => rmSync(path, { recursive: true }));
  return path;
}

test('replay repeats a recorded run and reports a different trace', async () => {
  const scenario: Scenario = {
    version: 1,
    build: 'an older one',
    seed: 7,
    design: 'heartbeat',
    config: { fanout: 1 },
    nodes: 4,
    network: { latency: { type: 'constant', ms: 5 } },
    faults: [{ atMs: 5000, type: 'crash', node: 'n2' }],
    untilMs: 30_000,
    checks: [{ type: 'completeness', boundMs: 1000 }],
  };
  const outcome = runScenario(scenario, SCENARIO_DESIGNS);
  const file = join(folder(), 'violation.json');
  writeFileSync(file, JSON.stringify(recordReplay(scenario, outcome)));
  const { out } = await hearsay('sim', 'replay', file);
  const [header, fault, trace] = out.split('\n');
  expect(header).toBe('Textbook, 4 nodes, 1 fault, 30 s, seed 7');
  expect(fault).toBe('5000 ms: crash n2');
  expect(trace).toMatch(/^trace [0-9a-f]{16}, as recorded$/);
  expect(out).toMatch(/recorded by an older one, replayed by hearsay /);
  expect(out).toMatch(/ ms: violation of completeness at n[013]: /);
  expect(process.exitCode).toBeUndefined();
  writeFileSync(file, JSON.stringify({ ...recordReplay(scenario, outcome), traceHash: 'else' }));
  const again = JSON.parse((await hearsay('sim', 'replay', file, '--json')).out);
  expect(again).toMatchObject({ isSame: false, outcome: { traceHash: outcome.traceHash } });
  expect(process.exitCode).toBe(1);
});

function scenarioFile(text: string): string {
  const file = join(folder(), 'scenario.yaml');
  writeFileSync(file, text);
  return file;
}

test('show prints how an event reached each node', async () => {
  const file = scenarioFile(`
nodes: 4
timeline: [{ atMs: 10s, command: publish, node: n1, argument: '=hello' }]
untilMs: 20s
`);
  const { out } = await hearsay('sim', 'show', file, '--event', '1');
  expect(out).toMatch(
    /^Event 1, published by n1 at 10.0 s\n\nafter, ms +node +from +hops +copies\n/,
  );
  expect(out.match(/^ *\d+\.\d +n[023] +n\d +\d +\d+$/gm)).toHaveLength(3);
});

test('run measures a scenario with several seeds', async () => {
  const file = scenarioFile(`
title: One crash
nodes: 6
timeline:
  - { atMs: 10s, type: crash, node: n2 }
untilMs: 30s
checks: [{ type: completeness, boundMs: 15s }]
`);
  const table = file.replace('yaml', 'csv');
  const { out } = await hearsay('sim', 'run', file, '--runs', '2', '--seed', '7', '--csv', table);
  expect(out).toMatch(/^One crash\nhearsay, 6 nodes, 1 fault, 30 s\n\nmeasure +mean +±/);
  expect(out).toMatch(/\ncrash known to 90 %, ms +\d+ +\d+ +- +\d+ +\d+ +\d+ +2\n/);
  expect(out).toMatch(/\nseeds 7–8\n0 violations\n/);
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
  const file = scenarioFile(JSON.stringify(run.scenarioFile(2000)));
  const { out } = await hearsay('sim', 'run', file, '--runs', '1');
  expect(out).toContain(`\nseed 1, trace ${run.traceHash}\n0 violations\n`);
  expect(out).toMatch(/^Rumor, 30 nodes, .*\n\nmeasure +value\n[^]+\nevent known to 50 %, ms +\d/);
  const json = (await hearsay('sim', 'run', file, '--runs', '1', '--json')).out;
  expect(JSON.parse(json)).toMatchObject([{ traceHash: run.traceHash }]);
});

test.each([
  ['consul', 'serf'],
  ['textbook', 'heartbeat'],
])('--design %s is the design %s', async (name, design) => {
  const { out } = await hearsay(...`sim detect --nodes 5 --json --design ${name}`.split(' '));
  expect(JSON.parse(out)).toMatchObject({ design });
});

test('run ends with exit code 1 if a check is violated', async () => {
  const crash = 'timeline: [{ atMs: 10s, type: crash, node: n2 }]';
  const checks = 'checks: [{ type: completeness, boundMs: 1ms }]';
  const file = scenarioFile(`nodes: 3\ndesign: heartbeat\n${crash}\n${checks}\n`);
  const { out } = await hearsay('sim', 'run', file, '--runs', '1');
  expect(out).toMatch(/\n4 violations\nseed 1, \d+ ms: violation of completeness at n0: /);
  expect(process.exitCode).toBe(1);
});

test('replay refers to run for a scenario without a recorded run', async () => {
  const { error } = await hearsay('sim', 'replay', scenarioFile('title: a\nnodes: 5\n'));
  expect(error).toMatch(/:2:1: .*`hearsay sim run`/);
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
    const file = scenarioFile(text);
    const { code, error } = await hearsay('sim', 'run', file, ...flags);
    expect(code).toBe(2);
    return error.replace(`error: file: ${file}:`, '').trimEnd();
  };
  expect(await refusal('nodes: 5\ntimelin: []\n')).toBe(
    '2:1: unknown field `timelin`: did you mean `timeline`?',
  );
  expect(await refusal('nodes: 5\ntimeline:\n  - { atMs: 5s, type: crash, node: n5 }\n')).toBe(
    '3:36: timeline[0].node: there is no node "n5": there are 5, from n0 to n4',
  );
  expect(await refusal('nodes: 5\nconfig:\n  gossipFanuot: 3\n')).toBe(
    '3:17: config.gossipFanuot: did you mean `gossipFanout`?',
  );
  expect(await refusal('nodes: 5\nconfig:\n  gossipFanout: 6\n')).toMatch(/^3:17: .* the 5 nodes$/);
  expect(await refusal('nodes: [{ name: a }]\n', '--nodes', '3')).toMatch(
    /^error: --nodes: the file /,
  );
  expect(await refusal('{"scenario": {"nodes": 0}}')).toMatch(/^1:24: scenario.nodes: /);
});

test('search reports the number of violations and the coverage', async () => {
  const { out } = await hearsay(...'sim search --seeds 3 --from 7 --nodes 3'.split(' '));
  expect(out).toMatch(/^hearsay, seeds 7–9: 0 violations\n/);
  expect(out).toMatch(/\nmark +indirect-probe +[1-3]\n/);
  const json: unknown = JSON.parse(
    (await hearsay(...'sim search --seeds 3 --from 7 --nodes 3 --json'.split(' '))).out,
  );
  expect(json).toMatchObject({ design: 'hearsay', from: 7, seeds: 3, found: [] });
  expect(process.exitCode).toBe(undefined);
});

test('a replay file may have a byte-order mark; too many nodes are refused', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'hearsay-replay-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'replay.json');
  const found = readFileSync('test/lab/found/restarted-seed-not-synced.json', 'utf8');
  writeFileSync(file, `\uFEFF${found}`);
  expect(await hearsay('sim', 'replay', file)).toMatchObject({ code: 0, error: '' });
  const replay = JSON.parse(found) as { readonly scenario: object };
  const scenario = { ...replay.scenario, nodes: 10_000_000, faults: [], checks: [] };
  writeFileSync(file, JSON.stringify({ ...replay, scenario }));
  expect((await hearsay('sim', 'replay', file)).error).toMatch(/nodes: .*1 to 10000/);
});

test('locks sums its runs by kind, and shows a run as a trace', async () => {
  const words = 'sim locks --kind late-grant --from 7'.split(' ');
  expect(JSON.parse((await hearsay(...words, '--seeds', '3', '--json')).out)).toMatchObject({
    from: 7,
    seeds: 3,
    found: [],
    kinds: { 'late-grant': { runs: 3, processes: 9, foundings: 6, excused: 0 } },
  });
  const { out } = await hearsay(...words, '--trace');
  expect(out).toMatch(/^ +0\.000 s {2}p1 holds "singleton" with token \d+$/m);
  expect(out).toContain('seeds 7–7: 0 violations');
});

test('search writes the smallest scenario to a file for replay', { timeout: 60_000 }, async () => {
  const folder = mkdtempSync(join(tmpdir(), 'hearsay-search-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  // About one seed in ten gives a violation.
  const flags = '--first --design heartbeat --nodes 5 --seeds 25 --out'.split(' ').concat(folder);
  const { out } = await hearsay('sim', 'search', ...flags);
  expect(process.exitCode).toBe(1);
  const file = /hearsay sim replay (\S+)/.exec(out)?.[1] ?? '';
  expect(out).toMatch(/^seed \d+: [a-z].*\n {2}at \d+ ms, at \S+: .*\n {2}smallest scenario: /);
  expect(out).toMatch(new RegExp(`\nTextbook, seeds 1–${/\d+/.exec(out)![0]}: 1 violation\n`));
  expect((await hearsay('sim', 'replay', file)).out).toMatch(/as recorded\n.* violation of /);
});

test.each([
  ['sim search --seeds 0', '--seeds'],
  ['sim locks --kind redis', '--kind'],
  ['sim search --nodes 1', '--nodes'],
  ['sim search --design serf', '--design'],
  ['sim replay /nowhere/at/all.json', '/nowhere/at/all.json'],
  ['sim replay package.json', 'package.json'],
  ['sim replay README.md', 'README.md'],
  ['sim replay', 'file'],
  ['sim run /nowhere/at/all.yaml', '/nowhere/at/all.yaml'],
  ['sim run package.json --runs 0', '--runs'],
  ['sim converge --nodes ten', '--nodes'],
  ['sim converge --nodes 0', '--nodes'],
  ['sim converge --loss 1', '--loss'],
  ['sim converge --loss -1', '--loss'],
  ['sim converge --fanout 2.5', '--fanout'],
  ['sim converge --mode shout', '--mode'],
  ['sim converge --nodes 5,,6', '--nodes'],
  ['sim converge --dead-after 1s', '--dead-after'],
  ['sim converge --csv /nowhere/at/all.csv --nodes 2', '--csv'],
  ['sim rumor --mode shout', '--mode'],
  ['sim rumor --stop feedback-counter', '--k'],
  ['sim rumor --stop blind-coin --k 0', '--k'],
  ['sim rumor --nodes 0', '--nodes'],
  ['sim rumor --loss 1', '--loss'],
  ['sim rumor --latency 2..1', '--latency'],
  ['sim rumor --latency 1..', '--latency'],
  ['sim rumor --seed 9007199254740991 --runs 3', '--seed'],
  ['sim rumor --fanout 0', '--fanout'],
  ['sim detect --design raft', '--design'],
  ['sim sync --strategy guess', '--strategy'],
  ['sim sync --owners 1', '--owners'],
  ['sim sync --facts 10 --differences 21', '--differences'],
  ['sim detect --crash 100', '--crash'],
  ['sim detect --fanout 3', '--fanout'],
  ['sim detect --seed', '--seed'],
])('%s prints one line that names the option', async (line, flag) => {
  const { out, error, code } = await hearsay(...line.split(' '));
  expect(out).toBe('');
  expect(error.trimEnd().split('\n')).toHaveLength(1);
  expect(error).toContain(flag);
  expect(code).not.toBe(0);
});

test('converge ignores --mode for a design without modes', async () => {
  const plain = ['sim', 'converge', '--design', 'hearsay', '--nodes', '5', '--json'];
  const { out } = await hearsay(...plain);
  const error = expect.stringContaining('--mode');
  expect(JSON.parse(out)).toMatchObject({ converged: true, mode: null });
  expect(await hearsay(...plain, '--mode', 'push')).toEqual({ code: 0, out, error });
});

test.each([
  'sim',
  'sim converge',
  'sim detect',
  'sim replay',
  'sim rumor',
  'sim run',
  'sim locks',
  'sim search',
  'sim sync',
])('%s --help shows examples', async (line) => {
  expect((await hearsay(...line.split(' '), '--help')).out).toMatch(/Examples:\n {2}hearsay sim /);
});

test('odd names stay text in CSV, charts and reports', async () => {
  const at = join(folder(), 'odd');
  const nodes = ['$&\u202E', '=1+1', 'e\u001B[31m'].map((name) => ({ name }));
  const timeline = [{ atMs: 5000, type: 'crash', node: nodes[0]!.name }];
  writeFileSync(`${at}.json`, JSON.stringify({ nodes, timeline, untilMs: 10_000 }));
  const files = ['--csv', `${at}.csv`, '--chart', `${at}.svg`, '--report', `${at}.html`];
  await hearsay('sim', 'show', `${at}.json`, '--member', nodes[0]!.name, ...files);
  const texts = ['csv', 'svg', 'html'].map((type) => readFileSync(`${at}.${type}`, 'utf8'));
  for (const text of texts) expect(text).not.toMatch(/(?!\n)[\p{Cc}\p{Cf}]/u);
  expect(texts[0]).toContain("'=1+1");
  expect(texts[1]).toMatch(/aria-label="[^">]*\$&amp;/);
});

test('converge takes lists, peers and times, and counts runs that do not converge', async () => {
  const run = async (flags: string) => (await hearsay(...`sim converge ${flags}`.split(' '))).out;
  const flags = '--nodes 5,30 --fanout 1 --mode push,pull,push-pull --peers 2 --interval 2s';
  const runs = JSON.parse(await run(`${flags} --json`)) as ConvergeResult[];
  expect(runs).toHaveLength(2 * 3 * 5);
  const sum = (mode: string, key: 'rounds' | 'timeMs' | 'messagesPerNode') =>
    runs.reduce((total, each) => total + (each.mode === mode ? each[key]! : 0), 0);
  expect(sum('push', 'timeMs') / sum('push', 'rounds') / 2000).toBeCloseTo(1, 0);
  expect(sum('push', 'messagesPerNode') / sum('push', 'rounds')).toBeCloseTo(1, 0);
  expect(sum('pull', 'messagesPerNode') / sum('pull', 'rounds')).toBeCloseTo(2, 0);
  expect(sum('push-pull', 'rounds')).toBeLessThan(sum('pull', 'rounds'));
  // With one peer each, nodes often form islands.
  const text = await run('--nodes 20 --peers 1 --runs 9 --loss 5%');
  expect(text).toMatch(/did not converge[^]* [1-8] of 9 /);
  expect(Math.max(...text.split('\n').map((line) => line.length))).toBeLessThanOrEqual(80);
});

function scratch(): (name: string, content?: string) => string {
  const folder = mkdtempSync(join(tmpdir(), 'hearsay-sim-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return (name, content) => {
    if (content !== undefined) writeFileSync(join(folder, name), content);
    return join(folder, name);
  };
}

test('all commands have the same options for their output', () => {
  const program = new Command();
  registerSim(program);
  for (const command of program.commands[0]!.commands) {
    const flags = command.options.flatMap(({ long, short }) => [long, short]);
    expect([command.name(), ...flags]).toEqual(
      expect.arrayContaining(['--lang', '--csv', '--json', '--html', '--report']),
    );
  }
});

test.each([
  ['rumor --nodes 50 --runs 2 --loss 5%', /,50,0.05,,2,/],
  ['detect --design Redis --nodes 3', /\nredis-cluster,3,/],
  ['sync --facts 20 --strategy full', /\nfull,/],
  ['search --design textbook --nodes 2 --runs 1 --seed 2', /^kind,reached,seeds\n/],
  ['locks --runs 1', /^kind,runs,/],
  ['designs redis', /nodeTimeoutMs,15000,cluster-node-timeout,/],
  ['converge --nodes 5 --peers 2 --interval 1s', /,peers,intervalMs\n.*,2,1000\n/],
])('%s writes CSV and a report in Chinese', async (words, row) => {
  const file = scratch();
  const { code, out } = await hearsay(
    'sim',
    ...words.split(' '),
    '--lang',
    'zh',
    '--csv',
    file('a.csv'),
    '--html',
    file('a.html'),
  );
  expect(code).toBe(0);
  expect(out).toMatch(/\p{Script=Han}/u);
  expect(readFileSync(file('a.csv'), 'utf8')).toMatch(row);
  expect(readFileSync(file('a.html'), 'utf8')).toContain('<table');
});

test('each name of a system works in a file, and its listed defaults are the real ones', () => {
  for (const [key, { aliases, title }] of Object.entries(SYSTEM_NAMES)) {
    const parsed = (design: string, config = {}) =>
      parseScenario({ design, config, nodes: 3, untilMs: 3000 }, SCENARIO_DESIGNS);
    for (const name of [title, ...aliases]) expect(parsed(name).design).toBe(key);
    const listed = Object.fromEntries(
      DESIGN_OPTIONS[key as SystemKey].map((one) => [one.name, one.default]),
    );
    expect(runScenario(parsed(key, listed), SCENARIO_DESIGNS)).toEqual(
      runScenario(parsed(key), SCENARIO_DESIGNS),
    );
  }
});

test('a sweep takes any name and percentages, and shows the deaths of a paused node', async () => {
  const file = scratch()(
    'a.json',
    `{ // Comments, and a number in quotes.
    "nodes": "4", /* "nodes": 5, */ "title": "a // b", "config": { "probeTimeoutMs": "400" },
    "timeline": [
      { "atMs": "5s", "command": "publish", "node": "n0" },
      { "atMs": "9s", "type": "pause", "node": "n3" }] }`,
  );
  const { out } = await hearsay(
    'sim',
    'sweep',
    file,
    ...'--runs 1 --vary design=consul,serf --vary loss=1%'.split(' '),
  );
  expect(out).toMatch(/deaths while paused.*\n.*\nConsul +0.01 +\d+ +1.0 .*\n\n/);
  expect((await hearsay('sim', 'run', file, '--runs', '1')).out).toMatch(
    /^a \/\/ b\n[^]*\npublish +1 +0/,
  );
});

test.each([
  ['nodes: 5\ntimeline: [', 'a closing ] is missing'],
  ['nodes: 5\nnetwork:\n\tloss: 0', 'not with tabs'],
  ['```yaml\nnodes: 5\n```', 'Markdown'],
  ['{ nodes: 3, config: { helpers: "17" } }', 'give 0 to 16, not 17'],
  ['title: a: b', 'in quotes'],
  ['{ nodes: 3, design: redis, config: { cluster-node-timeout: 5 } }', 'mean `nodeTimeoutMs`'],
])('the error for %j says what to do', async (content, advice) => {
  expect((await hearsay('sim', 'run', scratch()('a.yaml', content))).error).toContain(advice);
});

test.each(['converge', 'detect'])('%s refuses a run beyond the heap at once', async (name) => {
  const free = vi.spyOn(process, 'availableMemory').mockReturnValue(1e13);
  onTestFinished(() => free.mockRestore());
  const { error } = await hearsay('sim', name, '--design', 'redis', '--nodes', '10000');
  expect(error).toMatch(/needs \d+\.\d GB .* Node.js allows/);
});

test('the sentence of converge agrees with its table if a run does not converge', async () => {
  const { out } = await hearsay(...'sim converge --nodes 5,10 --peers 1 --mode pull'.split(' '));
  const [, rounds] = /^ +10 +3 +([\d.]+) .* 1 of 5/m.exec(out)!;
  expect(out.replaceAll('\n', ' ')).toContain(`10 nodes ${rounds}. 1 of 10 runs did not converge`);
});

test('detect takes the timeouts of the textbook protocol', async () => {
  const { out } = await hearsay(...'sim detect --nodes 5 --suspect-after 20s --json'.split(' '));
  expect(JSON.parse(out).firstSuspectedMs).toBeGreaterThan(18_000);
});

test.each(['sync --facts 200', 'rumor --references --runs 2', 'quorum --runs 1'])(
  'sim %s fits into 80 columns',
  async (command) => {
    const { out } = await hearsay('sim', ...command.split(' '));
    expect(out).toContain('-----');
    expect(out).not.toMatch(/.{81}/);
  },
);
