/**
 * `transcripts/` specifies what becomes of the map while processes join and leave. Regenerate the
 * output with `npm test -- state/sync/transcripts --update`.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { play } from '../../../../test/state/sync-transcript.ts';

const folder = fileURLToPath(new URL('transcripts/', import.meta.url));

test.each(readdirSync(folder))('%s', async (file) => {
  await expect(await play(readFileSync(folder + file, 'utf8'))).toMatchFileSnapshot(folder + file);
});
