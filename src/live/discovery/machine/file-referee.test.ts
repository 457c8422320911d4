import { execFile } from 'node:child_process';
import { hash } from 'node:crypto';
import fs from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { BUILD_MS_MAX, ensureBuilt, root } from '../../../../test/support/ensure-built.ts';
import { temporaryFolder } from '../../../../test/support/temporary-folder.ts';
import type { Referee } from '../../../cluster/options/referee.ts';
import { refereeTests } from '../../../entries/testing.ts';
import { fileReferee } from './file-referee.ts';

const home = temporaryFolder();
const request = { cluster: '', signal: new AbortController().signal };

/** Each cluster has a folder of its own, also on a disk that ignores case. */
const folderOf = (cluster: string) => join(home, hash('sha256', cluster));
const connect = (): Referee => ({
  read: (asked) => fileReferee(folderOf(asked.cluster), 'boot').read(asked),
  replace: (asked) => fileReferee(folderOf(asked.cluster), 'boot').replace(asked),
});
const remove = (cluster: string) => fs.rmSync(folderOf(cluster), { recursive: true });

test.each(refereeTests({ connect, now: Date.now, remove }))('$name', async ({ run }) => {
  await expect(run()).resolves.toBe(undefined);
});

test(
  'processes that add to one record lose no confirmed write',
  { timeout: BUILD_MS_MAX },
  async () => {
    ensureBuilt();
    const program = `
    const { fileReferee } = await import(process.argv[1]);
    const referee = fileReferee(process.argv[2], 'boot');
    for (let confirmed = 0, tries = 0; confirmed < 150; tries++) {
      const { record: { text = '', version } = {} } = await referee.read();
      const word = process.pid + '/' + tries;
      const { record } = await referee.replace({ version, text: text + ' ' + word });
      if (record !== undefined) console.log(word), confirmed++;
    }`;
    const module = join(root, 'dist', 'live', 'discovery', 'machine', 'file-referee.js');
    const args = [
      '--input-type=module',
      '-e',
      program,
      pathToFileURL(module).href,
      folderOf('race'),
    ];
    const runs = await Promise.all(
      [1, 2, 3].map(() => promisify(execFile)(process.execPath, args)),
    );
    const confirmed = runs.flatMap(({ stdout }) => stdout.trim().split('\n'));
    const { record } = await fileReferee(folderOf('race'), 'boot').read(request);
    expect(confirmed).toHaveLength(450);
    expect(record!.text.split(' ')).toEqual(expect.arrayContaining(confirmed));
  },
);

test('the record of an earlier boot is removed, and that of another machine stays', async () => {
  const folder = folderOf('boots');
  for (const boot of ['earlier', 'other']) {
    await fileReferee(folder, boot).replace({ ...request, version: undefined, text: boot });
  }
  fs.utimesSync(join(folder, 'referee-earlier'), 1, 1);
  expect(await fileReferee(folder, 'own').read(request)).toEqual({ record: undefined });
  expect(fs.readdirSync(folder)).toEqual(['referee-other']);
});
