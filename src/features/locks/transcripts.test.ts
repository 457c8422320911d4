/** `transcripts/` specifies the protocol. `npm test -- locks --update` writes it anew. */
import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { play } from '../../../test/support/lock-transcript.ts';

const folder = fileURLToPath(new URL('transcripts/', import.meta.url));

test.each(
  readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) =>
    name.endsWith('.txt'),
  ),
)('%s', async (file) => {
  await expect(play(readFileSync(folder + file, 'utf8'))).toMatchFileSnapshot(folder + file);
});
