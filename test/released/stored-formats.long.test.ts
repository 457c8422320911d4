/**
 * What earlier releases have stored opens whole. Each archive in `stored/` has files that one
 * release wrote or shipped, in the formats that it added. Never change one.
 *
 * | part                      | contents                                                        |
 * | ------------------------- | --------------------------------------------------------------- |
 * | `d`                       | a data directory in format 1                                    |
 * | `signed`                  | one in format 2, with a test key, certificate and trust file    |
 * | `fetched`                 | one with log record 21, which marks a large value as missing    |
 * | `machine`, `postgres.sql` | the referees' records, and in `tokens.json` their last tokens   |
 * | `own`                     | saved runs, pairs of `--out` files, scenarios and edge lists    |
 * | `agent.yaml`              | a config file                                                   |
 */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdtempSync, readdirSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi, type TestContext } from 'vitest';
import { parse } from 'yaml';
import { ConfigFile } from '../../src/agent/options/config-file.ts';
import type { Cluster } from '../../src/entries/hearsay.ts';
import { postgresReferee } from '../../src/entries/postgres.ts';
import { parseScenario } from '../../src/entries/sim.ts';
import { parseRecord } from '../../src/features/locks/contract/referee-record.ts';
import { drawSecret } from '../../src/live/net/secret.ts';
import { version } from '../../src/live/version.ts';
import { hasPostgres, PostgresServer } from '../adapters/postgres-server.ts';
import { eventually, Nodes } from '../live/security/nodes.ts';
import { root } from '../support/ensure-built.ts';
import { Program } from '../support/program.ts';
import { skipWithout } from '../support/required-tool.ts';
import { Shell } from './shell.ts';

const nodes = new Nodes();
const program = new Program();
const SECRET = Buffer.alloc(32, 7).toString('base64');
/** Years after the directories were written, and before the first of their certificates expires. */
const OPENED_AT = new Date('2035-01-01');
const BOOT_ID = '/proc/sys/kernel/random/boot_id';
/** The hashes cover all keys and values of the state and the map, as 0.9 reads them. */
const DIRECTORIES = [
  { release: '0.1', part: 'd', keys: 3, hash: '2f9421c1937092c7' },
  { release: '0.2', part: 'd', keys: 2054, hash: '00fa719504e461a4' },
  { release: '0.2', part: 'signed/d', keys: 100, hash: '3cc4b6e1e9ed9d26' },
  { release: '0.5', part: 'fetched', keys: 3, hash: '8eacd50ccb977724' },
  { release: '0.8', part: 'd', keys: 2058, hash: 'a64f39dec1e88070' },
  { release: '0.8', part: 'signed/d', keys: 154, hash: '96101be10ae24a64' },
  { release: '0.8', part: 'fetched', keys: 3, hash: '8eacd50ccb977724' },
  { release: '0.9', part: 'd', keys: 2058, hash: 'a64f39dec1e88070' },
  { release: '0.9', part: 'signed/d', keys: 154, hash: '96101be10ae24a64' },
  { release: '0.9', part: 'fetched', keys: 3, hash: '8eacd50ccb977724' },
];
const APP = `
import { createRequire } from 'node:module';
const load = createRequire(process.argv[2]);
const pool = process.env.PGPORT && new (load('pg').Pool)({ host: '127.0.0.1', user: 'postgres' });
const referee = pool && load('hearsay/postgres').postgresReferee((...args) => pool.query(...args));
const cluster = await load('hearsay').joinCluster({ cluster: 'stored', ...(pool && { referee }) });
const token = await cluster.lock('work', ({ token }) => token);
await cluster.leave();
console.log('token', token);
process.exit();
`;

const archiveOf = (release: string) => join(import.meta.dirname, 'stored', `${release}.tar.gz`);
const read = (...path: string[]): string => readFileSync(join(...path), 'utf8');
const FILES = readdirSync(join(import.meta.dirname, 'stored')).flatMap((name) => {
  const release = name.replace('.tar.gz', '');
  const paths = String(execFileSync('tar', ['-tzf', archiveOf(release)])).split('\n');
  return paths.map((path) => ({ release, path: path.replace('./', '') }));
});

function filesLike(pattern: RegExp): typeof FILES {
  const files = FILES.filter(({ path }) => pattern.test(path));
  if (files.length === 0) throw new Error(`no archive has a file like ${pattern}`);
  return files;
}

function unpack(release: string): string {
  const folder = mkdtempSync(join(nodes.folder, 'r'));
  execFileSync('tar', ['-xzf', archiveOf(release), '--no-same-owner', '-C', folder]);
  return folder;
}

test.for(DIRECTORIES)('$release: the data directory $part', async ({ release, part, ...whole }) => {
  vi.useFakeTimers({ toFake: ['Date'], now: OPENED_AT, shouldAdvanceTime: true });
  onTestFinished(() => void vi.useRealTimers());
  const folder = unpack(release);
  const cluster = part === 'd' ? 'compat' : part.split('/')[0]!;
  const [key, cert, trust] = ['keeper.key', 'keeper.cert', 'trust.yaml'].map((name) =>
    join(folder, 'signed', name),
  ) as [string, string, string];
  const options = {
    cluster,
    secret: SECRET,
    dataDir: join(folder, part),
    startAloneAfterMs: 100,
    ...(cluster === 'signed' && { identity: { key, cert, trust } }),
    ...(cluster === 'fetched' && { tuning: { valuesBytesMax: 2.5 * 2 ** 20 } }),
  };
  // The second start reads what this build has made of the directory.
  for (let start = 0; start < 2; start++) {
    const node = await nodes.join('keeper', options);
    await eventually(() => expect(contentsOf(node)).toEqual(whole));
    await node.leave();
  }
});

function contentsOf({ map, state }: Cluster) {
  const lines = [state, map].map((view) =>
    [...view.entries()]
      .map(([key, value]) =>
        JSON.stringify([
          key,
          value instanceof Uint8Array ? Buffer.from(value).toString('base64') : value,
        ]),
      )
      .toSorted(),
  );
  const hash = createHash('sha256').update(JSON.stringify(lines)).digest('hex').slice(0, 16);
  return { keys: map.size, hash };
}

test.for(filesLike(/^machine\/$/))("$release: the machine's referee", async ({ release }, t) => {
  const folder = unpack(release);
  const home = join(folder, 'machine');
  const cluster = join(home, readdirSync(home)[0]!);
  const boot = existsSync(BOOT_ID) ? read(BOOT_ID).slice(0, 8) : '';
  const records = join(cluster, `referee-${boot}`);
  const written = readdirSync(cluster).find((name) => name.startsWith('referee-'))!;
  renameSync(join(cluster, written), records);
  const text = read(records, readdirSync(records)[0]!);
  // It was written with the clock in 2100, so only the record can raise the next token.
  await expectContinued(t, text, tokensIn(folder).machine, { HEARSAY_HOME: home });
});

test.for(filesLike(/^postgres\.sql$/))('$release: the Postgres referee', async ({ release }, t) => {
  skipWithout(t, 'postgresql', hasPostgres);
  const folder = unpack(release);
  const server = await PostgresServer.create();
  t.onTestFinished(async () => server.remove());
  await server.run('psql', '--file', join(folder, 'postgres.sql'));
  const referee = postgresReferee(server.queryOf(t));
  const { record } = await referee.read({ cluster: 'stored', signal: t.signal });
  const env = { PGPORT: `${server.port}`, HEARSAY_SECRET: SECRET, HEARSAY_BIND: '127.0.0.1:0' };
  await expectContinued(t, record!.text, tokensIn(folder).postgres, env);
});

function tokensIn(folder: string): { machine: number; postgres: number } {
  return JSON.parse(read(folder, 'tokens.json'));
}

/** Checks that no field of a record is lost, and that the next lock has a higher token. */
async function expectContinued(
  context: TestContext,
  record: string,
  lastToken: number,
  env: NodeJS.ProcessEnv,
): Promise<void> {
  const { format: _format, writer: _writer, ...fields } = JSON.parse(record);
  expect(fields.ledger.jobs).not.toEqual([]);
  expect(parseRecord(record)).toMatchObject(fields);
  const app = new Shell(context, nodes.folder, APP).app(root, env);
  expect(Number((await app.line(/^token (\d+)/))[1])).toBeGreaterThan(lastToken);
}

/** Runs `hearsay sim` in a folder, and returns its JSON. */
function sim(cwd: string, ...words: string[]) {
  const { error, out } = program.run(['sim', ...words, '--json'], { cwd });
  if (out === '') throw new Error(error);
  return JSON.parse(out);
}

const linesOf = (...path: string[]): string[] =>
  read(...path)
    .trim()
    .split('\n');

test.for(filesLike(/-1\.jsonl$/))('$release: $path merges with its pair', ({ release, path }) => {
  const folder = unpack(release);
  const shards = [path, path.replace('-1', '-2')];
  const runs = shards.flatMap((shard) => linesOf(folder, shard).slice(1));
  const merged = JSON.stringify(sim(folder, 'merge', ...shards, '--csv', 'all.csv'));
  expect(linesOf(folder, 'all.csv').slice(1)).toHaveLength(runs.length);
  const hashesOf = (text: string) => text.match(/"traceHash":"\w+"/g)?.toSorted();
  expect(hashesOf(merged)).toEqual(hashesOf(runs.join()));
});

// The head of a file from 0.5 has no `releases`.
test.for(filesLike(/detect-1\.jsonl$/).filter(({ release }) => !version.startsWith(`${release}.`)))(
  '$release: $path names its release',
  ({ release, path }) => {
    const cwd = unpack(release);
    const saved = read(cwd, path);
    const [name] = JSON.parse(linesOf(cwd, path)[0]!).releases ?? ['<=0.5'];
    expect(program.run(['sim', 'merge', path], { cwd }).out).toContain(name);
    expect(() => sim(cwd, 'detect', '--nodes', '4', '--out', path, '--resume')).toThrow(name);
    expect(read(cwd, path)).toBe(saved);
  },
);

const FLOOD = join(root, 'examples', 'gossip', 'flood.mjs');

test.for(filesLike(/found\.json$/))('$release: a saved run replays', ({ release, path }) => {
  const folder = unpack(release);
  const { scenario } = JSON.parse(read(folder, path));
  expect(parseScenario(scenario)).toMatchObject(scenario);
  // Only the archive of 0.8 has the design with the bug.
  const hasDesign = existsSync(join(folder, 'own', 'design.mjs'));
  const { outcome } = sim(folder, 'replay', path, '--design', hasDesign ? 'own/design.mjs' : FLOOD);
  expect(outcome.counters.events).toBeGreaterThan(0);
  const checkers = outcome.violations.map(({ checker }: { checker: string }) => checker);
  expect(checkers.includes('completeness')).toBe(hasDesign);
});

test.for(filesLike(/^own\/.*\.yaml$/))('$release: $path runs', ({ release, path }) => {
  const isForOwnDesign = /(split|line)\.yaml$/.test(path);
  const design = isForOwnDesign ? ['--design', FLOOD] : [];
  const runs = sim(unpack(release), 'run', path, ...design, '--runs', '1');
  expect(runs).toMatchObject([{ traceHash: expect.any(String) }]);
});

test.for(filesLike(/^own\/.*\.(csv|txt)$/))(
  '$release: $path is a topology',
  ({ release, path }) => {
    const flags = ['--topology', path, '--ignore-weights', '--largest-component', '--rounds', '20'];
    const runs = sim(unpack(release), 'run', '--design', FLOOD, ...flags, '--runs', '1');
    expect(runs).toMatchObject([{ measures: { valueMissedPercent: 0 } }]);
  },
);

test.for(filesLike(/^agent\.yaml$/))('$release: a config file', ({ release, path }) => {
  const folder = unpack(release);
  const { config } = new ConfigFile(join(folder, path));
  expect(Object.keys(config)).toEqual(
    expect.arrayContaining(Object.keys(parse(read(folder, path)))),
  );
  expect(config).toMatchObject({
    name: 'api-1',
    dataDir: join(folder, 'api-1.data'),
    joinTimeoutMs: 10_000,
    tuning: { probeIntervalMs: 1000, helpers: 3 },
  });
});

test('a token file with plain and hashed tokens', async () => {
  const [reader, admin] = [drawSecret(), drawSecret()];
  const hash = createHash('sha256').update(admin).digest('hex');
  const file = nodes.file(`read:${reader}\nadmin:sha256:${hash}\n`);
  const { http } = await program.agent('a', ['--http', '0', '--http-token-file', file]);
  const statusOf = async (path: string, token: string) =>
    (await fetch(`${http}/v1/${path}`, { headers: { authorization: `Bearer ${token}` } })).status;
  expect([
    await statusOf('members', 'unknown'),
    await statusOf('members', reader),
    await statusOf('keys', reader),
    await statusOf('keys', admin),
  ]).toEqual([401, 200, 403, 200]);
});
