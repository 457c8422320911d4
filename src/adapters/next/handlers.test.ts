import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test, vi } from 'vitest';
import { temporaryFolder } from '../../../test/support/temporary-folder.ts';
import { withCode } from '../../../test/support/with-code.ts';
import { UsageError } from '../../core/index.ts';
import { createIncrementalHandler } from './incremental-cache.ts';
import { createCacheHandler } from './index.ts';
import { checkVersion } from './next-internals.ts';
import { SharedTags } from './shared-tags.ts';
import { nowMs } from './tag-table.ts';
import { checkRole } from './update-sender.ts';
import { createUseCacheHandler, type UseCacheHandler } from './use-cache-handler.ts';

type Entry = Awaited<Parameters<UseCacheHandler['set']>[1]>;

const serverDistDir = temporaryFolder();
const PAGE = { kind: 'APP_PAGE' };

function page(html: string) {
  return { ...PAGE, html, headers: { 'x-next-cache-tags': 'x,y' } };
}

async function result(value = new Blob(['text']).stream()): Promise<Entry> {
  return { value, tags: ['x'], timestamp: nowMs(), stale: 1, revalidate: 60, expire: 600 };
}

function setUp({ builtMs = nowMs() + 3_600_000, server = {} } = {}) {
  const tags = new SharedTags(console);
  const Handler = createIncrementalHandler(tags, Promise.resolve(), 10_000, async (_, key) =>
    key === 'built' ? { value: page('built'), lastModified: builtMs } : null,
  );
  return {
    tags,
    pages: new Handler(server),
    data: createUseCacheHandler(tags, Promise.resolve(), 10_000),
  };
}

test('an update expires a prerendered page whose file time is ahead', async () => {
  const { pages } = setUp();
  expect((await pages.get('built', PAGE))?.value).toEqual(page('built'));
  await pages.revalidateTag('y');
  expect(await pages.get('built', PAGE)).toBeNull();
});

test('a page of a build from long before the history of tags is rendered again', async () => {
  const read = async (ageMs: number) =>
    setUp({ builtMs: nowMs() - ageMs }).pages.get('built', PAGE);
  expect((await read(60_000))?.value).toEqual(page('built'));
  expect(await read(3_600_000)).toBeNull();
});

test.each([true, false])(
  'a replaced page of the build returns after a restart unless flushToDisk is set: %s',
  async (flushToDisk) => {
    const server = { flushToDisk, serverDistDir };
    const { pages } = setUp({ server });
    await pages.get('built', PAGE);
    await pages.set('built', null, {});
    expect((await setUp({ server }).pages.get('built', PAGE)) === null).toBe(flushToDisk);
  },
);

test('evicts the least recently used page, and does not fall back to the build', async () => {
  const { pages } = setUp();
  await pages.get('built', PAGE);
  for (const key of ['used', 'built', 'new']) {
    await pages.get('used', PAGE);
    await pages.set(key, page('.'.repeat(4000)), {});
  }
  await pages.set('too large', page('.'.repeat(10_000)), {});
  expect(await pages.get('built', PAGE)).toBeNull();
  expect(await pages.get('used', PAGE)).not.toBeNull();
});

test('an update expires a page that is being rendered, but not the next rendering', async () => {
  const { pages } = setUp();
  await pages.get('key', PAGE);
  await pages.revalidateTag('x');
  await pages.set('key', page('old'), {});
  expect(await pages.get('key', PAGE)).toBeNull();
  await pages.set('key', page('new'), {});
  expect((await pages.get('key', PAGE))?.value).toEqual(page('new'));
});

test.each([
  ['expires its page', { 'x-prerender-revalidate': 'secret' }, 'new', true],
  ['keeps a page whose rendering fails', { 'x-prerender-revalidate': 'secret' }, 'kept', false],
  [
    'expires a page that it skips',
    { 'x-prerender-revalidate': 'secret', 'x-prerender-revalidate-if-generated': '1' },
    'skipped',
    true,
  ],
  ['needs the secret of Next.js', { 'x-prerender-revalidate': 'wrong' }, 'new', false],
])('res.revalidate %s', async (_, _requestHeaders, outcome, isExpired) => {
  vi.stubGlobal('__incrementalCache', { previewProps: { previewModeId: 'secret' } });
  onTestFinished(() => void vi.unstubAllGlobals());
  const kind = { kind: 'PAGES' };
  const tags = new SharedTags(console);
  // Each handler class has its own entries, like a process.
  const [here, there] = [{ _requestHeaders }, {}].map((server) => {
    const read = async () => ({ value: { ...kind }, lastModified: nowMs() });
    return new (createIncrementalHandler(tags, Promise.resolve(), 10_000, read))(server);
  });
  const old = await here!.get('/post', kind);
  if (outcome !== 'skipped') await here!.set('/post', outcome === 'new' ? kind : old!.value, {});
  expect((await there!.get('/post', kind)) === null).toBe(isExpired);
  expect(await there!.get('/other', kind)).not.toBeNull();
});

test('a page stays stale after a failed regeneration', async () => {
  const { pages } = setUp();
  await pages.revalidateTag('x', {});
  const { value } = (await pages.get('built', PAGE))!;
  await pages.set('built', value, {});
  await pages.revalidateTag('x', {});
  expect(value).not.toEqual(page('built'));
  expect((await pages.get('built', PAGE))?.value).toEqual(value);
});

test('an outdated result expires a page that started while it was computed', async () => {
  const { tags, pages, data } = setUp();
  const outdated = result();
  await tags.update(['x']);
  await pages.get('key', PAGE);
  await data.set('key', outdated);
  await pages.set('key', page('old'), {});
  expect(await data.get('key', [])).toBeUndefined();
  expect(await pages.get('key', PAGE)).toBeNull();
});

test('a read waits for a pending result, and a failed stream replaces nothing', async () => {
  const { data } = setUp();
  void data.set('key', result());
  expect(await text((await data.get('key', []))!.value)).toBe('text');
  await data.set('key', result(new ReadableStream({ pull: (stream) => stream.error('failed') })));
  expect(await text((await data.get('key', []))!.value)).toBe('text');
});

test.each([{ cacheBytesMax: -1 }, { seed: [] }, { name: '' }, { signal: undefined }])(
  'refuses %o',
  (wrong) => {
    expect(() => createCacheHandler({ name: 'a', bind: '127.0.0.1:0', ...wrong })).toThrow(
      UsageError,
    );
  },
);

test('refuses Next.js 15, and warns of an untested version', () => {
  const logger = { warn: vi.fn<(text: string) => void>() };
  expect(() => checkVersion('15.5.9', logger)).toThrow(withCode('BAD_OPTION', '15.5.9'));
  for (const version of ['16.3.1', '16.4.0-canary.1', '16.10.0', '17.0.0', undefined])
    checkVersion(version, logger);
  expect(logger.warn).toHaveBeenCalledExactlyOnceWith(expect.stringContaining('16.3.1'));
});

test('refuses a role that may not send each update', () => {
  const role = { publish: ['hearsay/next'], write: ['hearsay/next/*'], evict: false };
  checkRole(role);
  for (const narrow of [{ publish: ['web.*'] }, { write: ['hearsay/next/1*'] }]) {
    expect(() => checkRole({ ...role, ...narrow })).toThrow(withCode('NOT_PERMITTED'));
  }
});
