/**
 * What the manual of the last release shows still works with this build.
 *
 * Each check also gets an item that never existed, and must report it. That proves it can fail.
 */
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { GROUP_METRICS } from '../../src/adapters/metrics/metrics-group.ts';
import * as library from '../../src/entries/hearsay.ts';
import * as lab from '../../src/entries/lab.ts';
import * as metrics from '../../src/entries/metrics.ts';
import { Nodes } from '../live/security/nodes.ts';
import { compileSamples, sampleFilesOf } from '../support/compile-samples.ts';
import { BUILD_MS_MAX, root } from '../support/ensure-built.ts';
import { OPEN_HTTP } from '../support/open-http.ts';
import { Program } from '../support/program.ts';
import { LAST_RELEASE } from './build.ts';
import { parseCommands } from './manual/commands.ts';
import { commandLinesIn, findAll, namesIn, readManual, type Page } from './manual/pages.ts';
import { releasedProgram } from './required-release.ts';

type Kind =
  | 'sample'
  | 'import'
  | 'command'
  | 'tuning'
  | 'route'
  | 'metric'
  | 'scenario'
  | 'behavior';

/**
 * The deliberate breaks. `item` is copied from the failure of its check, and may end with `*`. The
 * changelog's top section must contain `step`. Empty this table after a release.
 */
const BREAKS: readonly (readonly [kind: Kind, item: string, step: string])[] = [
  ['behavior', 'a measure that remembers an earlier run', 'remembers an earlier run'],
];

const now = new Program();
const released = releasedProgram();
const nodes = new Nodes();
let pages: Page[];

beforeAll(() => void (pages = LAST_RELEASE.isIn() ? readManual() : []));

/** Checks that the broken items are exactly the made-up ones and those that the table lists. */
function expectBreaks(kind: Kind, broken: readonly string[], ...madeUp: string[]): void {
  const listed = [...madeUp, ...BREAKS.filter(([of]) => of === kind).map(([, item]) => item)];
  const covers = (entry: string, item: string): boolean =>
    entry.endsWith('*') ? item.startsWith(entry.slice(0, -1)) : item === entry;
  expect({
    kind,
    brokenButNotListed: broken.filter((item) => !listed.some((entry) => covers(entry, item))),
    listedButNotBroken: listed.filter((entry) => !broken.some((item) => covers(entry, item))),
  }).toEqual({ kind, brokenButNotListed: [], listedButNotBroken: [] });
}

const isShown = (word: string): boolean => {
  const pattern = new RegExp(`(?<![\\w-])${word.replaceAll(/[^\w -]/g, '\\$&')}(?![\\w-])`);
  return pages.some(({ text }) => pattern.test(text));
};

test('the changelog has an upgrade step for each deliberate break', () => {
  const [, top = ''] = readFileSync(join(root, 'CHANGELOG.md'), 'utf8').split(/^## /m);
  const unreleased = top.startsWith(LAST_RELEASE.version) ? '' : top.replaceAll(/\s+/g, ' ');
  expect(BREAKS.filter(([, , step]) => step === '' || !unreleased.includes(step))).toEqual([]);
});

test('its samples compile', { timeout: BUILD_MS_MAX }, async () => {
  // The NestJS samples need packages that only the full tier has. Their imports are checked below.
  const samples = pages
    .filter(({ path }) => !/^(docs\/guide\/nestjs|examples\/nest)\b/.test(path))
    .flatMap(({ path, text }) =>
      path.endsWith('.ts') ? { path, code: text } : sampleFilesOf(path, text),
    );
  expect(samples.length).toBeGreaterThan(80);
  // The release's own test declares the names that its samples leave undefined.
  const ownTest = readFileSync(join(LAST_RELEASE.build(), 'test/samples.long.test.ts'), 'utf8');
  const [, globals] = /^const NAMES = `(.*?)`;/ms.exec(ownTest)!;
  const madeUp = { path: 'made-up.ts', code: 'cluster.map.madeUp();' };
  const { stdout } = await compileSamples('released-samples', [...samples, madeUp], globals!);
  const errors = stdout.split('\n').filter((line) => /^\S/.test(line));
  expectBreaks('sample', errors, 'made-up.ts(*');
});

test('its import paths have its names, as types and at run time', async () => {
  const names = new Map(namesIn(pages));
  expect([...names.values()].flat().length).toBeGreaterThan(60);
  names.set('hearsay/made-up', []).set('hearsay', [...names.get('hearsay')!, 'MadeUp']);
  const [before, after] = [LAST_RELEASE.build(), root].map((folder) =>
    valuesOf(folder, [...names.keys()]),
  );
  const broken = [...names].flatMap(([path, all]) => {
    if (!after!.has(path)) return [path];
    const isLost = (name: string) =>
      before!.get(path)?.includes(name) && !after!.get(path)!.includes(name);
    return all.filter(isLost).map((name) => `${path} ${name}`);
  });
  const uses = [...names]
    .filter(([path]) => after!.has(path))
    .flatMap(([path, all]) => all.map((name) => ({ path, name })));
  const code = uses.map(({ path, name }, i) => `export type { ${name} as N${i} } from '${path}';`);
  const file = { path: 'names.ts', code: code.join('\n') };
  const { stdout } = await compileSamples('released-samples', [file], '');
  for (const [, line] of stdout.matchAll(/^names\.ts\((\d+),/gm)) {
    const { path, name } = uses[Number(line) - 1]!;
    broken.push(`${path} ${name}`);
  }
  expectBreaks('import', broken, 'hearsay/made-up', 'hearsay MadeUp');
});

/** Loads import paths of a package in a new process. Returns the exports of those that load. */
function valuesOf(folder: string, paths: readonly string[]): Map<string, string[]> {
  const script = `
    const loaded = [];
    for (const path of process.argv.slice(1))
      await import(path).then((module) => loaded.push([path, Object.keys(module)]), () => {});
    console.log(JSON.stringify(loaded));`;
  const args = ['--input-type=module', '-e', script, ...paths];
  return new Map(JSON.parse(String(spawnSync(process.execPath, args, { cwd: folder }).stdout)));
}

test('its command lines and flags are accepted', async () => {
  const shown = commandLinesIn(pages);
  const before = await parseCommands(LAST_RELEASE.build(), shown);
  // The others are prose, or have placeholders. The flags in them are still checked below.
  const lines = shown.filter((_, i) => before.outcomes[i] === 'accepted');
  expect(lines.length).toBeGreaterThan(200);
  const madeUp = [['made-up'], ['members', '--made-up'], ['agent', '--preset', 'made-up']];
  lines.push(...madeUp);
  const after = await parseCommands(root, lines);
  const textOf = (words: readonly string[]): string => ['hearsay', ...words].join(' ');
  const broken = lines.filter((_, i) => after.outcomes[i] !== 'accepted').map(textOf);

  const flagsShown = new Set(findAll(pages, /(?<![\w-])(--?[a-z][a-z\d-]*)/g));
  for (const [command, flags] of Object.entries(before.flags)) {
    if (!isShown(command.replace('hearsay ', ''))) continue;
    const present = after.flags[command];
    const lost = flags.filter((flag) => flagsShown.has(flag) && !present?.includes(flag));
    broken.push(...(present ? lost.map((flag) => `${command} ${flag}`) : [command]));
  }
  expect(before.flags['hearsay sim run']).toContain('--runs');
  expectBreaks('command', broken, ...madeUp.map(textOf));
});

test('its `tuning` options are accepted', async () => {
  const { PRESETS } = LAST_RELEASE.load('./dist/membership/contract/config.js') as {
    PRESETS: { lan: Record<string, unknown> };
  };
  const [table] = findAll(pages, /made by: hearsay-options(.*?)end: hearsay-options/gs);
  const options = [
    ...findAll([{ path: '', text: table! }], /^\| `(\w+)`/gm),
    ...findAll(pages, /\btuning(?:\.|: \{ )(\w+)/g),
  ];
  expect(options).toEqual(expect.arrayContaining(['probeIntervalMs', 'lostAfterMs', 'zones']));
  const broken: string[] = [];
  for (const option of new Set([...options, 'madeUp'])) {
    // Some options only apply to zones.
    const tuning = { zones: true, [option]: PRESETS.lan[option] ?? 1 };
    await nodes.join('a', { tuning, tags: { zone: 'east' } }).then(
      async (node) => node.leave(),
      () => broken.push(option),
    );
  }
  expectBreaks('tuning', broken, 'madeUp');
});

test('its HTTP routes and their query parameters exist', async () => {
  const { http } = await now.agent('a', OPEN_HTTP);
  const { paths } = (await (await fetch(`${http}/v1/openapi.json`)).json()) as {
    paths: Record<string, Record<string, { parameters?: { name: string }[] }>>;
  };
  const routes = findAll(pages, /^\| `((?:GET|POST|PUT|PATCH|DELETE) \/[^`]*)`/gm);
  expect(routes.length).toBeGreaterThan(40);
  const madeUp = ['GET /v1/made-up', 'DELETE /v1/info', 'GET /v1/members?madeUp'];
  const broken = [...routes, ...madeUp].filter((route) => {
    const [method = '', path = '', ...query] = route.split(/[ ?&]/);
    const operation = paths[path]?.[method.toLowerCase()];
    const names = operation?.parameters?.map(({ name }) => name) ?? [];
    return operation === undefined || query.some((name) => !names.includes(name));
  });
  expectBreaks('route', broken, ...madeUp);
});

test('its metrics exist, with their types, labels and label values', async () => {
  const rows = findAll(pages, /^\| (`hearsay_\w+` *\| (?:gauge|counter|histogram) *\|[^|]*)/gm);
  expect(rows.length).toBeGreaterThan(60);
  const madeUp = ['hearsay_made_up gauge', 'hearsay_members gauge madeUp'];
  const broken = [...rows.map((row) => row.match(/\w+/g)!.join(' ')), ...madeUp].filter((row) => {
    const [name, type, ...labels] = row.split(' ');
    const metric = GROUP_METRICS.find((one) => one.name === name && one.type === type);
    const present = metric !== undefined && 'labels' in metric ? metric.labels : [];
    return metric === undefined || labels.some((label) => !present?.includes(label));
  });

  const old = LAST_RELEASE.load('hearsay/metrics') as typeof metrics;
  const before = await seriesOf(LAST_RELEASE.library(), old);
  const after = await seriesOf(library, metrics);
  const shown = before.filter((series) => series.match(/(?<==")[^"]+/g)?.every(isShown));
  expect(shown).toContain('hearsay_members{status="alive"}');
  const madeUpSeries = 'hearsay_members{status="made-up"}';
  broken.push(...[...shown, madeUpSeries].filter((series) => !after.includes(series)));
  expectBreaks('metric', broken, ...madeUp, madeUpSeries);
});

/** Returns a new node's labelled series, except those that depend on its version or traffic. */
async function seriesOf({ joinCluster }: typeof library, { createMetrics }: typeof metrics) {
  const node = await nodes.join('a', {}, joinCluster);
  const exporter = createMetrics(node);
  // A feature has no series until it's used.
  await node.cache('x').set('k', 1);
  await node.topic('t').publish(1);
  await node.query('q', null, { timeoutMs: 100 }).next();
  node.receive('ping', () => {});
  await node.send('a', 'ping');
  const series = (await exporter.text()).match(/^\w+\{.*\}/gm)!;
  await node.leave();
  return series.filter((one) => !/^hearsay_(node_info|messages?(_bytes)?_total)\{/.test(one));
}

test('its example scenarios pass their checks', { timeout: 600_000 }, () => {
  const cwd = join(LAST_RELEASE.build(), 'examples');
  const files = readdirSync(join(cwd, 'scenarios')).map((name) => `scenarios/${name}`);
  expect(files.length).toBeGreaterThan(10);
  const madeUp = nodes.file('nodes: 3\nmadeUp: true');
  const broken = [...files, 'sweep/crash.yaml', madeUp].filter(
    (file) => now.run(['sim', 'run', file, '--runs', '1', '--json'], { cwd }).code !== 0,
  );
  expectBreaks('scenario', broken, madeUp);
});

type Build = { readonly program: Program; readonly simulate: typeof lab.simulate };

/** Behavior that no name or flag reveals. Each function must return the same for both builds. */
const BEHAVIORS: Readonly<Record<string, (build: Build) => unknown>> = {
  'made-up': ({ program }) => program === now,

  async 'a measure that remembers an earlier run'({ simulate }) {
    let calls = 0;
    const design = {
      default: () => ({ receive() {}, state: () => 0 }),
      measure: () => ({ calls: ++calls }),
    };
    const run = async () => simulate({ design, nodes: 2, rounds: 2 });
    return (await Promise.allSettled([run().then(run)]))[0].status;
  },
};

test('its defaults behave the same', async () => {
  const broken: string[] = [];
  for (const [name, observe] of Object.entries(BEHAVIORS)) {
    const before = await observe({
      program: released,
      ...(LAST_RELEASE.load('hearsay/lab') as typeof lab),
    });
    const after = await observe({ program: now, ...lab });
    if (JSON.stringify(before) !== JSON.stringify(after)) broken.push(name);
  }
  expectBreaks('behavior', broken, 'made-up');
});
