import { writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { temporaryFolder } from '../../../test/support/temporary-folder.ts';
import { withCode } from '../../../test/support/with-code.ts';
import { expandHome, loadTextFile, readTextFile, withoutComments } from './text-file.ts';

const path = join(temporaryFolder(), 'file');
const TEXT = 'name: Büro\nzone: 1\n';

async function readBoth(content: string | Uint8Array, bytesMax?: number): Promise<string> {
  writeFileSync(path, content);
  const text = readTextFile(path, bytesMax);
  expect(await loadTextFile(path, bytesMax)).toBe(text);
  return text;
}

function bigEndian(text: string): Uint8Array {
  return Buffer.from(text, 'utf16le').swap16();
}

test.each([
  ['UTF-8', TEXT],
  ['UTF-8 with a byte-order mark', `\uFEFF${TEXT}`],
  ['lines that end with CR and LF', TEXT.replaceAll('\n', '\r\n')],
  ['UTF-16', Buffer.from(`\uFEFF${TEXT}`, 'utf16le')],
  ['UTF-16, big-endian', bigEndian(`\uFEFF${TEXT}`)],
])('reads %s', async (_encoding, content) => {
  expect(await readBoth(content)).toBe(TEXT);
});

test('keeps a replacement character that is part of the text', async () => {
  expect(await readBoth('a\uFFFD')).toBe('a\uFFFD');
});

test.each([
  ['Latin-1', Buffer.from(TEXT, 'latin1')],
  ['UTF-16 that is cut off', Uint8Array.of(0xff, 0xfe, 65)],
  ['UTF-16 without a byte-order mark', Buffer.from('zone: 1', 'utf16le')],
  ['binary data', 'a\0b'],
])('refuses %s, and names the file', async (_kind, content) => {
  await expect(readBoth(content)).rejects.toThrow(withCode('BAD_OPTION', /file is not UTF-8/));
});

test('an unusable file is refused with the reason', async () => {
  const refusal = async (content: string | Uint8Array, bytesMax?: number) =>
    readBoth(content, bytesMax).catch((error: Error) => error.message.replace(path, 'FILE'));
  expect(await refusal('x'.repeat(2 ** 21))).toMatch(/^FILE .*1 MB/);
  expect(await refusal('12345', 4)).toMatch(/^FILE is larger than/);
  expect(await refusal('1234', 4)).toBe('1234');
  expect(() => readTextFile('/no/such')).toThrow(
    withCode('BAD_OPTION', /^\/no\/such .*: ENOENT: no such file or directory$/),
  );
  await expect(loadTextFile('/')).rejects.toThrow(withCode('BAD_OPTION', /^\/ .*EISDIR/));
});

test('`~` without a home folder is refused', () => {
  vi.stubEnv('HOME', '');
  expect(() => expandHome('~/data')).toThrow(withCode('BAD_OPTION', /^~\/data: .*home/));
  expect(expandHome('data')).toBe('data');
  vi.unstubAllEnvs();
});

test('`~` is the home folder, and `#` starts a comment', () => {
  expect(expandHome('~/data')).toBe(join(homedir(), 'data'));
  expect(expandHome('/a/~')).toBe('/a/~');
  expect(withoutComments('# ours\n\n a # b\nc\n')).toEqual(['a', 'c']);
});
