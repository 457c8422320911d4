/** `transcripts/` specifies links. `npm test -- topics/transcripts --update` writes it anew. */
import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { play } from '../../../test/topics/link-transcript.ts';

const folder = fileURLToPath(new URL('transcripts/', import.meta.url));

test.each(readdirSync(folder))('%s', async (file) => {
  await expect(play(readFileSync(folder + file, 'utf8'))).toMatchFileSnapshot(folder + file);
});
