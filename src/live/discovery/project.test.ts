import fs from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import { temporaryFolder } from '../../../test/support/temporary-folder.ts';
import { applicationAt } from './application.ts';
import { relationOf } from './project.ts';

const top = fs.realpathSync(temporaryFolder());
afterEach(() => void vi.unstubAllEnvs());

/** Contents by path. A path that ends with `/` stands for its package.json. */
type Files = Readonly<Record<string, string>>;

function relationIn(files: Files, folders: string): string | undefined {
  const base = fs.mkdtempSync(join(top, 'p'));
  vi.stubEnv('HOME', join(base, 'home'));
  for (const [name, text] of Object.entries(files)) {
    const path = join(base, name.replace(/\/$/, '/package.json'));
    fs.mkdirSync(dirname(path), { recursive: true });
    fs.writeFileSync(path, text);
  }
  const [a, b] = folders
    .split(' ')
    .map((folder) => applicationAt(join(base, folder), { NODE_ENV: 'production' }));
  expect(a!.root).not.toBe(b!.root);
  expect(relationOf(b!, a!)).toBe(relationOf(a!, b!));
  return relationOf(a!, b!);
}

const [SHOP, API] = ['{"name":"shop"}', '{"name":"api"}'];

test.for<[string, Files, string]>([
  ['s/src s/jobs', { 's/': `\uFEFF${SHOP}` }, 'byte order mark'],
  ['s/src s/jobs', { 's/': '{"name":"shop",}' }, 'not valid UTF-8 JSON'],
  ['s/src s', { 's/package.json/x': '' }, 'EISDIR'],
  ['s s/.next/standalone', { 's/': SHOP, 's/.next/standalone/': SHOP }, 'standalone has'],
  ['s/jobs s/functions', { 's/': SHOP, 's/functions/': API }, 'functions has'],
  ['s/a s/b', { 's/': '{"workspaces":["*"]}', 's/a/': SHOP, 's/b/': API }, 'workspace'],
  [
    's/a s/b',
    { 's/pnpm-workspace.yaml': '', 's/.git': '', 's/a/': SHOP, 's/b/': API },
    'workspace',
  ],
  ['s s/jobs', {}, 'no package.json'],
  ['home home/jobs', { 'home/': SHOP }, 'home folder'],
  ['home home/dist', { 'home/': SHOP, 'home/dist/': SHOP }, 'dist has'],
  ['shop-1.2 shop-1.3', { 'shop-1.2/': SHOP, 'shop-1.3/': SHOP }, 'releases'],
  ['17/api 18/api', { '17/api/': API, '18/api/': API }, 'releases'],
])('%s with %j are one project: %s', ([folders, files, cause]) => {
  expect(relationIn(files, folders)).toContain(cause);
});

test.for<[string, Files]>([
  ['a b', {}],
  ['live staging', { 'live/': SHOP, 'staging/': SHOP }],
  ['app1 app2', { 'app1/': SHOP, 'app2/': API }],
  ['s s/tree', { 's/': SHOP, 's/tree/': SHOP, 's/tree/.git': '' }],
  ['srv/a srv/b', { 'srv/': '{}', 'srv/a/': SHOP, 'srv/b/': API }],
  ['srv srv/a', { 'srv/a/': SHOP }],
  ['home home/shop', { 'home/': '{"name":"me"}', 'home/shop/': SHOP }],
  ['home/a home/b', { 'home/': '{"dependencies":{}}' }],
])('%s with %j are unrelated', ([folders, files]) => {
  expect(relationIn(files, folders)).toBeUndefined();
});
