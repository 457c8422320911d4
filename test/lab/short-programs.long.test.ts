/** The programs and the exercises of examples/gossip. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { converge } from '../../src/lab/studies/membership/converge.ts';
import { designOf } from '../../src/lab/api/options.ts';
import type { OwnDesign } from '../../src/lab/own/own-design.ts';
import { usualScenario } from '../../src/lab/own/own-scenarios.ts';
import { OwnSearch } from '../../src/lab/own/own-search.ts';
import { storyOf } from '../../src/lab/own/story.ts';
import { measureScenario } from '../../src/lab/scenario/measure-scenario.ts';
import { mean } from '../../src/lab/basics/statistics.ts';
import { parseScenario } from '../../src/sim/scenario/parse-scenario.ts';
import { nodesOf } from '../../src/sim/scenario/scenario-nodes.ts';

async function load(name: string, options = {}, edit = (code: string) => code) {
  const code = readFileSync(new URL(`../../examples/gossip/${name}.mjs`, import.meta.url), 'utf8');
  const { default: program } = await import(`data:text/javascript;base64,${btoa(edit(code))}`);
  return designOf(program, options);
}

function search(design: OwnDesign, step = 1) {
  const searched = new OwnSearch(design, { settleMs: 120_000, build: 'test' });
  for (let seed = 1; seed <= 80; seed += step) {
    const found = searched.run(seed).find(({ isWarning }) => !isWarning);
    if (found) return found;
  }
  return undefined;
}

function measuresOf(design: OwnDesign) {
  const designs = { own: design };
  return measureScenario(
    parseScenario({ ...usualScenario(design), design: 'own' }, designs),
    designs,
  ).measures;
}

test.for([
  ['heartbeat', {}],
  ['heartbeat', { peers: 2 }],
  ['replicas', { mode: 'push' }],
  ['replicas', { mode: 'pull' }],
  ['replicas', {}],
  ['exercises/6-table', {}],
] as const)('%s %j passes the search', async ([name, options]) => {
  expect(search(await load(name, options), 5)?.violation).toBeUndefined();
});

test.for([
  [
    '1-forget',
    /removed (n\d).* listed \1 as alive, after a message/,
    /for \(const name of table.*|'alive'/g,
    (old: string) => (old === "'alive'" ? "isDead(name) ? undefined : 'alive'" : ''),
  ],
  ['2-count', /restarted.* lists it as dead/, /count = 0/, () => 'count = node.now'],
  ['3-spare', /partition.* recovered.* lists it as dead/, /pick\(living/, () => 'pick(node.peers'],
  [
    '4-once',
    /was lost.* but missing/,
    /return \{/,
    () =>
      `node.every(500, () => {
      for (const peer of node.pick(node.peers, 1)) node.send(peer, [...records.values()]);
    });
    return {`,
  ],
  [
    '5-version',
    /wrote (.)=.* wrote \1=.* did not help/,
    /> b.version/,
    () => '> b.version || (a.version === b.version && a.value > b.value)',
  ],
] as const)(
  'the search tells the bug of %s, and accepts a cure',
  async ([name, story, bug, cure]) => {
    const design = await load(`exercises/${name}`);
    const { recording, scenario } = search(design)!;
    expect(nodesOf(scenario).length).toBeLessThanOrEqual(5);
    expect(scenario.faults.length).toBeLessThanOrEqual(3);
    const sentences = storyOf(recording, 'en');
    expect(sentences.map(({ text }) => text).join(' ')).toMatch(story);
    const cured = await load(`exercises/${name}`, {}, (code) => code.replace(bug, cure));
    expect(cured.run(scenario).violations).toEqual([]);
  },
);

test('replicas that drop every write do not count as right', async () => {
  const design = await load('exercises/6-table', {}, (code) => code.replace(/merge\(\{.*/, ''));
  expect(search(design)?.violation?.text).toContain('no node has');
});

test('replicas at which the older version wins do not count as right', async () => {
  const design = await load('exercises/6-table', {}, (code) =>
    code.replace('> b.version', '< b.version'),
  );
  expect(search(design)?.violation?.text).toContain('had overwritten');
});

test('a short timeout is told as such', async () => {
  const design = await load('heartbeat', { fanout: 1, suspectMs: 1000 });
  const story = storyOf(search(design)!.recording, 'en');
  expect(story.at(-2)!.text).toContain('false positives on a healthy network');
});

test('a table in the module is refused, although each run overwrites it', async () => {
  const table = 'const table = new Map();';
  await expect(
    load('exercises/2-count', {}, (code) => table + code.replace(table, '')),
  ).rejects.toThrow('module-level state');
});

test('the short agent converges as the built-in one does', async () => {
  const design = await load('heartbeat');
  const options = {
    design: 'heartbeat',
    nodes: 20,
    fanout: 3,
    loss: 0,
    peers: 2,
    mode: 'push',
  } as const;
  const meanMs = (run: typeof converge) =>
    mean(Array.from({ length: 30 }, (_, seed) => run({ ...options, seed }).timeMs!));
  const ownMs = meanMs((run) => design.converge(run, { fanout: run.fanout, mode: run.mode }));
  expect(Math.abs(ownMs / meanMs(converge) - 1)).toBeLessThan(0.1);
});

test('a crash is known after the timeout of the file', async () => {
  const { crashKnown100Ms } = measuresOf(await load('heartbeat', { deadMs: 7000 }));
  expect(crashKnown100Ms).toBeGreaterThan(7000);
  expect(crashKnown100Ms).toBeLessThan(9000);
});

test('a rumor misses nodes, and a digest saves most bytes', async () => {
  const [rumor, digest, table] = (
    await Promise.all(['rumor', 'replicas', 'exercises/6-table'].map((name) => load(name)))
  ).map(measuresOf);
  expect(rumor!['valueMissedPercent']).toBeGreaterThan(1);
  expect(digest!['valueMissedPercent']).toBe(0);
  expect(table!['bytesPerNodePerSecond']).toBeGreaterThan(5 * digest!['bytesPerNodePerSecond']!);
});

test('the lab refuses to measure member lists whose changes it cannot follow', async () => {
  const own = await load('heartbeat');
  const run: OwnDesign['run'] = (scenario, observe) =>
    own.run(scenario, (observed, onCommand) => {
      observed.on = () => () => {};
      observe?.(observed, onCommand);
    });
  const designs = { silent: { commands: [], run } };
  const scenario = parseScenario({ design: 'silent', nodes: 3 }, designs);
  expect(() => measureScenario(scenario, designs)).toThrow('cannot be measured');
});
