import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { firstLine, Program } from '../../../../test/support/program.ts';

const program = new Program();

test('the page is served on this machine, and opened in the browser', async () => {
  const [bin, opened] = [join(program.folder, 'bin'), join(program.folder, 'opened')];
  mkdirSync(bin);
  writeFileSync(join(bin, 'xdg-open'), `#!/bin/sh\necho "$1" > ${opened}\n`, { mode: 0o700 });
  const env = { PATH: `${bin}:${process.env['PATH']}` };
  const child = program.spawn(['playground', '--port', '0', '--open'], { env });
  const [url = ''] = /http:\/\/127\.0\.0\.1:\d+\//.exec(await firstLine(child)) ?? [];
  expect(await (await fetch(url)).text()).toContain('<title>hearsay playground</title>');
  expect((await fetch(`${url}../package.json`)).status).toBe(404);
  await expect.poll(() => readFileSync(opened, 'utf8')).toBe(`${url}\n`);

  const { port } = new URL(url);
  const { code, error } = program.run(['playground', '--port', port]);
  expect(code).toBe(6);
  expect(error).toContain('another process is using it');
});

test('--out writes the page, but not over other files', () => {
  const folder = join(program.folder, 'site');
  expect(program.run(['playground', '--out', folder]).code).toBe(0);
  expect(program.run(['playground', '--out', folder]).code).toBe(0);
  expect(readFileSync(join(folder, 'index.html'), 'utf8')).toContain('src="./assets/');

  const other = join(program.folder, 'other');
  mkdirSync(other);
  writeFileSync(join(other, 'index.html'), 'mine');
  const { code, error } = program.run(['playground', '--out', other]);
  expect({ code, error }).toEqual({
    code: 2,
    error: expect.stringContaining(`--out: ${other} `),
  });
});
